import { afterEach, expect, it } from 'vitest'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { startLocalWorker } from '../../support/rollout/local-worker.ts'
import type { RolloutEnd } from '../../support/rollout/rollout-end.ts'
import { variants } from '../../support/run/variants.ts'
import { StandInHosts } from '../../support/ssh/stand-in-hosts.ts'

describeRollout('a rollout among other hosts', {}, (bed) => {
  const TOLERANT = { preflight: { tolerateUnready: 1 } }
  let fleet: StandInHosts
  afterEach(async () => {
    await bed.stopWorker()
    fleet.close()
  })

  async function start(workers: number): Promise<void> {
    fleet = new StandInHosts(workers)
    await (await bed.startCluster({ workers })).kubelets.runOn(fleet.hosts)
    await bed.startWorker()
  }

  const roll = (job: Partial<RolloutRequest>): Promise<RolloutEnd> => bed.roll({ machines: fleet.machines, ...job })
  const reboots = (): number[] => fleet.hosts.map((host) => host.reboots)

  function silenceAt(step: string, node: string, silent: string): void {
    bed.beforeStep = async (name, job) => {
      if (name === step && job.node?.node === node) fleet.host(silent).isSilent = true
    }
  }

  it.each<Partial<RolloutRequest>>([{ task: 'patch', overrideMaxUnavailable: 2 }, ...variants({ reboot: true })])(
    'reads another host only at the start and for the verdict: %j',
    async (job) => {
      await start(4)

      expect(await roll({ ...job, nodes: ['w-1', 'w-2', 'w-3'] })).toMatchObject({ kind: 'completed' })

      expect(reboots()).toEqual([1, 1, 1, 0])
      expect(fleet.host('w-4').commands).toEqual(['READ', 'VERSIONS', 'READ'])
    },
  )

  it('does not read the hosts that the slow start holds back', async () => {
    await start(5)
    const reads: number[] = []
    bed.beforeStep = async (step) => {
      if (step === 'startTask') reads.push(fleet.host('w-4').commands.filter((one) => one === 'READ').length)
    }

    expect(await roll({ task: 'patch', slowStart: true, overrideMaxUnavailable: 4 })).toMatchObject({
      kind: 'completed',
    })

    expect(reads.slice(0, 2)).toEqual([1, 1])
  })

  it('CKS-12 counts a silent host that is not selected like a Node that is not Ready', async () => {
    await start(3)
    fleet.host('w-3').isSilent = true
    bed.expiresAt = /cannot read/
    const job = { task: 'patch', nodes: ['w-1', 'w-2'] }

    expect(await roll({ task: 'patch', limit: 1, ...TOLERANT })).toMatchObject({ type: 'SettingsRefused' })
    expect(await roll(job)).toMatchObject({ message: expect.stringContaining('set preflight.tolerateUnready to 1') })
    expect(reboots()).toEqual([0, 0, 0])
    const before = fleet.host('w-3').logins
    expect(await roll({ ...job, ...TOLERANT })).toMatchObject({
      kind: 'completed',
      result: { account: { changed: 2, current: 0, notChecked: 1 } },
    })
    expect(fleet.host('w-3').logins - before).toBeLessThanOrEqual(2)
  })

  it('KTRW-10 changes the other hosts first, and stops without a cordon at a due host that has become silent', async () => {
    await start(3)
    silenceAt('startTask', 'w-1', 'w-2')
    bed.expiresAt = /cannot read/

    const end = await roll({ task: 'patch', ...TOLERANT })

    expect(end).toMatchObject({ kind: 'failed', message: expect.stringContaining('cannot read host w-2') })
    expect(reboots()).toEqual([1, 0, 1])
    expect((await bed.node('w-2')).spec.unschedulable).toBeFalsy()
  })

  it.each([
    ['before the next node', 'w-2', 'w-1', [1, 1, 0]],
    ...variants(['at the verdict', 'w-3', 'w-2', [1, 1, 1]]),
  ] as const)('stops %s if a changed host becomes silent later', async (_, during, silent, expected) => {
    await start(3)
    silenceAt('confirmTask', during, silent)
    bed.expiresAt = /cannot read/

    const end = await roll({ task: 'patch', ...TOLERANT })

    expect(end).toMatchObject({ kind: 'failed', message: expect.stringContaining(`could not connect to ${silent}`) })
    expect(reboots()).toEqual(expected)
  })

  it('is done although a read for the verdict loses its connection', async () => {
    await start(1)
    let breaks = 0
    fleet.breaksAt = () => breaks > 0 && breaks-- > 0
    bed.beforeStep = async (step) => {
      if (step === 'release') breaks = 1
    }

    expect(await roll({ task: 'patch' })).toMatchObject({ kind: 'completed', result: { account: { changed: 1 } } })
    expect(breaks).toBe(0)
  })

  it('changes each host once with two workers, although a check loses its connection', async () => {
    await start(3)
    const second = await startLocalWorker({ address: bed.address, namespace: bed.namespace, taskQueue: bed.taskQueue })
    let breaks = 1
    fleet.breaksAt = (script) => script === 'CHECK' && breaks-- > 0
    try {
      expect(await roll({ task: 'patch' })).toMatchObject({ kind: 'completed' })
      expect(await roll({ reboot: true, overrideMaxUnavailable: 2 })).toMatchObject({ kind: 'completed' })
    } finally {
      await second.stop()
    }

    expect(fleet.hosts.map(({ patches }) => patches)).toEqual([1, 1, 1])
    expect(reboots()).toEqual([2, 2, 2])
  })
})
