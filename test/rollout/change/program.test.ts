import { expect, it } from 'vitest'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { installDriver } from '../../support/rollout/own-driver.ts'
import { commandsFor } from '../../support/rollout/run-commands.ts'
import { allowTestPod } from '../../support/rollout/test-pod-role.ts'

describeRollout('a rollout through a program', {}, (bed) => {
  async function specWith(fault = ''): Promise<Partial<RolloutRequest>> {
    await bed.startCluster({ workers: 2 })
    const program = await installDriver(bed, fault)
    await bed.startWorker()
    const machines = { provider: 'program', program }
    return { machines, pools: { worker: { offering: 'large' } }, nodes: ['w-1'], batchTimeout: '5m' }
  }
  const done = { kind: 'completed', result: { done: { count: 1 } } }

  it('resizes a node, undoes that, and reboots it', async () => {
    const spec = await specWith()

    expect(await bed.roll(spec)).toMatchObject(done)
    expect(bed.cluster.cloud.machine('w-1').offering).toBe('large')
    expect(await bed.roll({ ...spec, undo: true })).toMatchObject(done)
    expect(await bed.roll({ ...spec, reboot: true })).toMatchObject(done)

    expect(bed.cluster.cloud.machine('w-1')).toMatchObject({ offering: 'small', power: 'running' })
    expect(bed.acts().filter((act) => act.startsWith('stop'))).toEqual(Array(3).fill('stop w-1'))
  })

  it('gets its spec from init, and runs without an access file after a line that names the program', async () => {
    const { program } = (await specWith()).machines as { program?: string }
    const commands = await commandsFor({}, { KUBECONFIG: await bed.kube.kubeconfigFile('noderoll') })
    await allowTestPod(bed)

    const wrong = await commands.run(['init', '--libvirt', 'kvm-1', '--force'])
    const init = await commands.run(['init', '--program', `${program}`, '--file', '-'])
    await commands.file('rollout.yaml', init.stdout.replace('offering: small', 'offering: large'))
    const run = await commands.run(['run', '--yes', '--node', 'w-1'])

    expect(wrong).toMatchObject({ code: 2, stderr: expect.stringContaining('must be qemu:///system or') })
    expect(run.code, run.stderr).toBe(0)
    expect(run.stderr.split('\n')[0]).toContain(`with the program ${program}`)
    expect(bed.cluster.cloud.machine('w-1')).toMatchObject({ offering: 'large', power: 'running' })
  })

  it('returns the node to service if the program crashes at each resize', async () => {
    const end = await bed.roll(await specWith("if (verb === 'resize') throw new Error()"))

    expect(end).toMatchObject({ kind: 'failed', message: expect.stringContaining('ended with exit code 1') })
    expect(bed.cluster.cloud.machine('w-1')).toMatchObject({ offering: 'small', power: 'running' })
    expect(isCordoned(await bed.node('w-1'))).toBe(false)
  })

  it('names a guest that ignores its shutdown, and keeps its node cordoned', async () => {
    const spec = await specWith("if (verb === 'stop') return")

    const end = await bed.roll(spec)

    expect(end).toMatchObject({
      kind: 'failed',
      message: expect.stringMatching(/the guest of w-1 has not shut down.*ACPI/),
    })
    expect(bed.acts()).toEqual([])
    expect(isCordoned(await bed.node('w-1'))).toBe(true)
  })
})
