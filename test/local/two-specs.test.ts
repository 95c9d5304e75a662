import { expect, it } from 'vitest'
import { outputOf } from '../support/archive/unpacked-archive.ts'
import { ownerOfBothSpecs } from '../support/installers/two-specs.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'

const CONTROL = { 'c-1': 'cx23', 'c-2': 'cx23', 'c-3': 'cx23' }
const OLD = ['cx23', 'cx23', 'cx23', 'cx23', 'cx43']
const NEW = ['cx33', 'cx33', 'cx33', 'cx33', 'cx43']

const ofRole = (type: string, select: object) => ({
  [type]: { type, select, settings: { offerings: ['host'], rootDiskGiB: null, affinityGroups: [] } },
})
const NO_NAMES = { kind: 'machines', names: [] }
/** What version 0.10.0 stores for a patch of these hosts. */
const AFTER_OLD_PATCH = {
  version: '1',
  state: 'Running',
  pools: JSON.stringify({
    ...ofRole('etcd', NO_NAMES),
    ...ofRole('control', NO_NAMES),
    ...ofRole('worker', { kind: 'rest' }),
  }),
  poolOrder: JSON.stringify(['etcd', 'control', 'worker']),
  changes: '[]',
}

describeRollout('the two specs of init, on a cluster with two sizes', { judgesItself: true }, (bed) => {
  const start = () => ownerOfBothSpecs(bed, { ...CONTROL, 'w-1': 'cx23', 'w-2': 'cx43' })

  it('CKS-03 patch, resize with the control nodes, patch, undo, init', { timeout: 900_000 }, async () => {
    const owner = await start()
    expect(await owner.patch()).toBe(5)

    const spec = await owner.specWith('cx23', 'cx33')
    outputOf(await owner.run(spec, 'run'))
    expect(await owner.sizes()).toEqual(NEW)
    expect(await owner.patch()).toBe(5)

    outputOf(await owner.run(spec, 'undo'))
    expect(await owner.sizes()).toEqual(OLD)
    expect(await owner.specWith('cx23', 'cx33')).toEqual(spec)
  })

  it('CKS-03 resize and undo after a patch of version 0.10.0', { timeout: 900_000 }, async () => {
    const owner = await start()
    await bed.kube.api.ok('PATCH', '/api/v1/namespaces/kube-system/configmaps/noderoll', { data: AFTER_OLD_PATCH })

    const spec = await owner.specWith('cx23', 'cx33')
    outputOf(await owner.run(spec, 'run'))
    expect(await owner.sizes()).toEqual(NEW)

    outputOf(await owner.run(spec, 'undo'))
    expect(await owner.sizes()).toEqual(OLD)
  })
})
