import { hostname } from 'node:os'
import { expect, it, onTestFinished } from 'vitest'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { reportIn } from '../../support/rollout/run-commands.ts'
import { freshRunner, signalJob } from '../../support/rollout/runner.ts'
import { waitUntil } from '../../support/wait.ts'

const LEASE = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/noderoll'
const JOB = ['run', '--yes', '--take-over-silent']
const LIMIT_MS = 480_000

describeRollout('the lock of noderoll run, seen from another computer', {}, (bed) => {
  const runner = (USER: string, more = {}) => {
    const quick = { verify: { settle: 0, testPod: false }, slowStart: false }
    const spec = { ...bed.target(), pools: { worker: { offering: 'large' } }, ...quick, rollout: true }
    return freshRunner({ ...spec, ...more }, { USER })
  }
  const machines = () => bed.cluster.cloud.machinesOf('prod').map(({ power, offering }) => `${power} ${offering}`)
  const stops = () => bed.acts().filter((act) => act.startsWith('stop'))

  /** Shortens the watch. The last sign then comes from a clock that is far ahead. */
  async function shortenSilence(): Promise<void> {
    const { body } = await bed.kube.api.call('GET', LEASE)
    const spec = { ...body.spec, leaseDurationSeconds: 2, renewTime: '2099-01-01T00:00:00.000000Z' }
    await bed.kube.api.ok('PUT', LEASE, { ...body, spec })
  }

  /** Keeps a machine off, by delaying its resize. */
  function holdResize(machine: string) {
    let isOff = false
    let allow = (): void => undefined
    const allowed = new Promise<void>((resolve) => {
      allow = resolve
    })
    const hold = () => {
      isOff = true
      return allowed
    }
    bed.cluster.cloud.onRequest({ call: 'setOffering', machine }, hold, 'arrival')
    onTestFinished(allow)
    return { allow, reached: () => waitUntil(() => isOff, { for: `the stop of ${machine}`, timeoutMs: 300_000 }) }
  }

  async function silencedWithMachineOff(signal: NodeJS.Signals) {
    await bed.startCluster({ workers: 2 })
    const resize = holdResize('w-1')
    const computer = await runner('job-1')
    const job = computer.start(JOB)
    await resize.reached()
    await signalJob(computer, job, signal)
    resize.allow()
    await shortenSilence()
    return { computer, job }
  }

  it('CKS-23 ends a suspended holder when it wakes up, and lets only one of two takers in', {
    timeout: LIMIT_MS,
  }, async () => {
    const { computer, job } = await silencedWithMachineOff('SIGSTOP')
    const resize = holdResize('w-2')
    const takers = [(await runner('job-2')).run(JOB), (await runner('job-2')).run(JOB)]
    const loser = await Promise.race(takers)
    expect(loser.code, loser.stdout + loser.stderr).toBe(3)
    await resize.reached()
    const world = async () => ({
      nodes: (await bed.nodes()).map((node) => [isCordoned(node), node.metadata.annotations]),
      holder: await bed.leaseHolder(),
      record: await bed.record(),
      acts: bed.acts(),
    })
    const before = await world()

    await signalJob(computer, job, 'SIGCONT')
    const woken = await job.ended

    expect(woken.code).toBe(1)
    expect(woken.stderr).toContain(`it was silent, and job-2 on ${hostname()} (`)
    expect(await world()).toEqual(before)
    resize.allow()
    expect((await Promise.all(takers)).map(({ code }) => code).sort()).toEqual([0, 3])
    expect(machines()).toEqual(['running large', 'running large'])
    expect(stops()).toEqual(['stop w-1', 'stop w-2'])
  })

  it('asks on a terminal, but not with --yes alone. The first computer then forgets its rollout', {
    timeout: LIMIT_MS,
  }, async () => {
    const { computer } = await silencedWithMachineOff('SIGKILL')
    const other = await runner('job-2')

    expect(await other.run(['run', '--yes'])).toMatchObject({
      code: 3,
      stdout: expect.stringContaining('--take-over-silent'),
    })
    const screen = other.screen(['run', '--report', 'report.json'])
    await waitUntil(() => screen.bytes.includes('Take over from job-1'), { for: 'the question', timeoutMs: 300_000 })
    screen.type('y\r')
    expect(await screen.ended, screen.everything().join('\n')).toBe(0)
    expect((await reportIn(other)).commands).toMatchObject([
      { command: 'start' },
      { command: expect.stringContaining(`take over from job-1 on ${hostname()}`), by: 'job-2' },
    ])
    const again = await computer.run(['run', '--yes'])

    expect(again).toMatchObject({ code: 0, stderr: expect.stringContaining('has ended, because job-2 on') })
    expect(machines()).toEqual(['running large', 'running large'])
    expect(stops()).toEqual(['stop w-1', 'stop w-2'])
    expect((await bed.nodes()).filter(isCordoned)).toEqual([])
  })

  it('CKS-23 stays with a holder that waits for an approval, or that continues during the question', {
    timeout: LIMIT_MS,
  }, async () => {
    await bed.startCluster({ workers: 2 })
    const stages = [{ nodes: 1 }, { approval: true }]
    const [computer, other] = [await runner('job-1', { stages }), await runner('job-2', { stages })]
    const job = computer.start(JOB)
    await waitUntil(() => job.stdout.includes('noderoll approve'), { for: 'the approval', timeoutMs: 300_000 })
    const holder = await bed.leaseHolder()

    const { stdout } = await other.run(['status'])
    expect(stdout).toContain(`by job-1 on ${hostname()} (resize 2 nodes: offering small → large)`)
    expect(stdout).toMatch(/last sign of life: .* s ago/)
    expect(stdout).not.toContain('noderoll release')
    expect(await other.run(JOB)).toMatchObject({ code: 3, stderr: expect.stringContaining('is still running') })

    await signalJob(computer, job, 'SIGKILL')
    await shortenSilence()
    const screen = other.screen(['run'])
    await waitUntil(() => screen.bytes.includes('Take over from job-1'), { for: 'the question', timeoutMs: 300_000 })
    computer.start(JOB)
    const isRenewed = async () => (await bed.kube.api.call('GET', LEASE)).body.spec.leaseDurationSeconds === 60
    await waitUntil(isRenewed, { for: 'a sign of life', timeoutMs: 300_000 })
    screen.type('y\r')

    expect(await screen.ended, screen.everything().join('\n')).toBe(3)
    expect(await bed.leaseHolder()).toBe(holder)
  })

  it('keeps the lock of an older release, and prints commands that need no local state', {
    timeout: LIMIT_MS,
  }, async () => {
    await silencedWithMachineOff('SIGKILL')
    const { body } = await bed.kube.api.call('GET', LEASE)
    const holderIdentity = 'elsewhere/default/cluster-rollout/prod/1'
    await bed.kube.api.ok('PUT', LEASE, { ...body, spec: { ...body.spec, holderIdentity } })

    const refused = await (await runner('job-2')).run(JOB)
    expect(refused.code).toBe(3)
    const printed = /noderoll (release --take-over \S+)/.exec(refused.stdout)?.[1] ?? ''
    const other = await runner('job-3')
    expect(await other.run(printed.split(' '))).toMatchObject({ code: 0 })

    expect(await bed.leaseHolder()).toBeNull()
    expect((await other.run(['accept', 'prod', '0a1b2c3d', '--reason', 'known'])).stderr).toContain('no open failure')
    expect((await other.run(['undo'])).stderr).toContain('to agree, add --yes')
  })

  it('lets a holder start its machine after a release by hand, but write nothing', { timeout: LIMIT_MS }, async () => {
    const { computer, job } = await silencedWithMachineOff('SIGSTOP')
    const other = await runner('job-2')
    const printed = /^ +noderoll (release .*)$/m.exec((await other.run(['status'])).stdout)?.[1] ?? ''
    expect(await other.run(printed.split(' '))).toMatchObject({ code: 0 })
    const world = async () => [await bed.record(), (await bed.nodes()).map(isCordoned)]
    const before = await world()

    await signalJob(computer, job, 'SIGCONT')

    expect(await job.ended).toMatchObject({ code: 1, stderr: expect.stringContaining('no longer holds the Lease') })
    expect(machines()).toEqual(['running large', 'running small'])
    expect(await world()).toEqual(before)
  })
})
