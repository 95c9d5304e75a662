import { MockActivityEnvironment } from '@temporalio/testing'
import { DefaultLogger } from '@temporalio/worker'
import { expect, it } from 'vitest'
import { checkSpec } from '../../../src/activities/begin/check-spec.ts'
import type { Executions } from '../../../src/ports/executions.ts'
import { createWorld } from '../../../src/worker/world.ts'
import { TEST_ACCESS } from '../../support/rollout/access.ts'

const SIMULATED = { provider: 'simulated', url: 'http://127.0.0.1:1', cluster: 'prod' }
const SPEC = { cluster: 'prod', kubernetes: { inCluster: true }, machines: SIMULATED, etcd: SIMULATED, rollout: true }

it.each<[string, object, string[]]>([
  [
    'InvalidSpec mistakes in a field, between fields and in provider options, reported together',
    {
      startStopped: 1,
      pools: { control: { maxUnavailable: 1 } },
      machines: { provider: 'gcp' },
      batchTimeout: '10m',
    },
    [
      'startStopped: ',
      'pools.control.maxUnavailable: is only for worker pools',
      'machines.provider: gcp is not a valid provider',
      'batchTimeout: must be at least drain.timeout (900 s)',
      'The spec has 4 mistakes. Nothing was changed. ',
    ],
  ],
  [
    'InvalidSpec pools without a type, or with a wrong one',
    { pools: { gpu: { offering: 'large' }, worker: { type: 'control' }, spot: { type: 'worker' } } },
    ['pools.gpu.type: is missing; write control, worker or etcd', 'pools.worker.type: ', 'pools.spot.select: '],
  ],
  [
    'CKS-09 maxUnavailable for a pool that is not a worker pool',
    { pools: { control: { maxUnavailable: 1 } } },
    [
      'pools.control.maxUnavailable: is only for worker pools; remove this field: noderoll changes control nodes one at a time',
    ],
  ],
  [
    'CKS-02 maxUnavailable with rollout: false',
    { rollout: false, pools: { worker: { maxUnavailable: 1 } } },
    ['pools.worker.maxUnavailable: has no effect with rollout: false'],
  ],
  [
    'CKS-13 a control or etcd pool without the field etcd',
    { etcd: undefined, pools: { control: {}, etcd: {} } },
    ['etcd: is missing, but required for pools control, etcd;', 'pools.etcd.select.machines: is missing'],
  ],
  [
    'CKS-19 a batchTimeout that is too short for the drain and the change',
    { batchTimeout: '20m', changeReserve: '10m' },
    [
      'batchTimeout: must be at least drain.timeout (900 s) plus changeReserve (600 s), not 1200 s; write at least 1500s',
    ],
  ],
  [
    'InvalidSpec an unknown provider, and unknown provider options',
    {
      machines: { provider: 'gcp' },
      etcd: { provider: 'simulated', url: 'ftp://x', cluster: '', more: 1 },
    },
    ['machines.provider: gcp is not a valid provider; write azure-vm or ', 'etcd.url: ', 'etcd.cluster: ', 'more'],
  ],
  [
    'InvalidSpec no access to the cluster',
    { kubernetes: {} },
    ['kubernetes: must have context, kubeconfig or inCluster: true'],
  ],
])('%s', async (_, changes, says) => {
  const activity = new MockActivityEnvironment(undefined, { logger: new DefaultLogger('ERROR') })
  const spec = JSON.parse(JSON.stringify({ ...SPEC, ...changes }))

  const checked = activity.run(checkSpec(createWorld({} as Executions, TEST_ACCESS)), { spec }, { seconds: 600 })

  for (const one of says)
    await expect(checked).rejects.toMatchObject({ type: 'InvalidSpec', message: expect.stringContaining(one) })
})

it.each([
  ['refuses it in a new spec', false, 'contains a password'],
  ['lets a rollout that has begun finish its machines', true, 'accepted'],
])('a password in a target: %s', async (_, hasBegun, end) => {
  const activity = new MockActivityEnvironment(undefined, { logger: new DefaultLogger('ERROR') })
  const machines = { provider: 'program', program: 'libvirt', targets: ['qemu+ssh://ops:secret@host/system'] }
  const spec = { ...SPEC, etcd: undefined, machines, pools: { worker: {} } }
  const world = { ...createWorld({} as Executions, TEST_ACCESS), checkTarget: () => [] }

  const checked = activity.run(checkSpec(world), { spec, hasBegun }, { seconds: 600 })

  expect(await checked.then(() => 'accepted', String)).toContain(end)
})
