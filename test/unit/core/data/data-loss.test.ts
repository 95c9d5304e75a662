import { expect, it } from 'vitest'
import { dataVerdict, erasesDisks, tempDiskVerdict, tempDiskWarnings } from '../../../../src/core/data/data-loss.ts'
import { volumesOn } from '../../../../src/core/data/local-volumes.ts'
import { sayFinding } from '../../../../src/core/findings/finding.ts'
import { listsOf } from '../../../../src/core/findings/lists.ts'
import { readVolume } from '../../../../src/providers/kubernetes/pods/volume-record.ts'
import { aPod, aWorker, inGroup, OLD_IMAGE, OLD_KUBELET, onHost } from '../../../support/builders.ts'
import { withSentences } from '../../../support/plan-sentences.ts'
import { aVolume, onlyWhere } from '../../../support/rollout/local-volumes.ts'

const HOST = 'kubernetes.io/hostname'
const ZONE = 'topology.kubernetes.io/zone'
const NODE = { name: 'w-1', labels: { [HOST]: 'host-1', [ZONE]: 'a', 'openebs.io/nodeid': '7', rack: 'r1' } }
const LOCAL = { local: { path: '/data' }, ...onlyWhere(HOST, 'host-1') }
const DB = readVolume(aVolume('db', LOCAL))

it.each<[string, object, boolean, string?]>([
  ['a local volume', LOCAL, true],
  ['a local volume of another node', { ...LOCAL, ...onlyWhere(HOST, 'w-2') }, false],
  ['a local volume that selects its node by any label', { ...LOCAL, ...onlyWhere('rack', 'r1') }, true],
  ['a local volume without a claim', { ...LOCAL, claimRef: null }, false, 'Available'],
  ['a released volume that is retained', { ...LOCAL, persistentVolumeReclaimPolicy: 'Retain' }, true, 'Released'],
  ['a released volume that will be deleted', { ...LOCAL, persistentVolumeReclaimPolicy: 'Delete' }, false, 'Released'],
  ['a CSI volume that names the node', onlyWhere('topology.topolvm.io/node', 'w-1'), true],
  ['a CSI volume with its own id for the node', onlyWhere('openebs.io/nodeid', '7'), true],
  ['a volume that names the node in a field', onlyWhere('metadata.name', 'w-1', 'matchFields'), true],
  ['a cloud disk in the zone of the node', onlyWhere(ZONE, 'a'), false],
  ['a network volume that a pod of the node uses', { nfs: {} }, false],
  ['a hostPath volume that a pod of the node uses', { hostPath: {} }, true],
  ['a hostPath volume of another pod', { hostPath: {}, claimRef: { namespace: 'shop', name: 'other' } }, false],
])('finds the data on a node: %s', (_, spec, isFound, phase = 'Bound') => {
  const volume = readVolume({ ...aVolume('db', spec), status: { phase } })

  expect(volumesOn(NODE, [volume], [aPod({ nodeName: 'w-1', claims: ['db'] })])).toEqual(isFound ? [volume] : [])
})

it('finds the volume of a machine whose Node was deleted', () => {
  expect(volumesOn({ name: 'host-1', labels: null }, [DB], [])).toEqual([DB])
})

it.each([
  ['restart', 'roll', [OLD_IMAGE], false],
  ['services', 'roll', [OLD_KUBELET], false],
  ['replace', 'roll', [OLD_IMAGE], true],
  ['replace', 'return', [], false],
  ['reimage', 'roll', [OLD_IMAGE], true],
  ['reimage', 'start', [OLD_IMAGE], true],
  ['reimage', 'start', [], true],
] as const)('%s with "%s" and the differences %j erases disks: %s', (strategy, how, behind, erases) => {
  const machine =
    strategy === 'services' ? { host: onHost({ behind }) } : { group: inGroup({ updatesBy: strategy, behind }) }

  expect(erasesDisks({ how, member: aWorker('w-1', { machine }) })).toBe(erases)
})

const VOLUME = expect.stringContaining('db (claim shop/db) on c-1')
const MEMBER = expect.stringContaining('etcd members: c-1')
const HELD = [{ name: 'c-1', etcdMember: true, volumes: [DB] }]

it.each([
  ['other data', { volumes: ['cache'], storageClasses: ['scratch'] }, [VOLUME, MEMBER], []],
  ['the volume', { volumes: ['db'] }, [MEMBER], [VOLUME]],
  ['its class', { storageClasses: ['fast'] }, [MEMBER], [VOLUME]],
  ['etcd members', { etcdMembers: true }, [VOLUME], [MEMBER]],
])('refuses all other losses if the spec gives up %s', (_, accepted, refusals, warnings) => {
  expect(
    withSentences(listsOf(dataVerdict(HELD, { volumes: [], storageClasses: [], etcdMembers: false, ...accepted }))),
  ).toMatchObject({
    refusals,
    warnings,
  })
})

it('warns about temporary disks only if the machine has a local volume', () => {
  expect(tempDiskWarnings(HELD).map(sayFinding)).toEqual([VOLUME])
  expect(tempDiskWarnings([{ name: 'w-1', etcdMember: false, volumes: [] }]).map(sayFinding)).toEqual([])
})

it.each([
  ['/mnt', 'refusal'],
  ['/mnt/resource/db', 'refusal'],
  ['/dev/disk/azure/resource-part1', 'refusal'],
  ['D:\\db', 'refusal'],
  ['/pv-disks/nvme0n1', 'refusal'],
  ['/dev/nvme0n1', 'refusal'],
  ['/variant/db', 'refusal'],
  ['/opt/local-path-provisioner/db', 'warning'],
  ['/dev/disk/azure/data/by-lun/0', 'warning'],
  ['/dev/disk/azure/scsi1/lun0', 'warning'],
  ['/var/lib/rancher/k3s/storage/mnt', 'warning'],
])('a volume at %s gets a %s before a stop erases the temporary disk', (path, level) => {
  const held = [{ name: 'w-1', etcdMember: true, volumes: [readVolume(aVolume('db', { hostPath: { path } }))] }]

  expect(tempDiskVerdict(held, undefined)).toMatchObject([{ level }])
  expect(tempDiskVerdict(held, { volumes: [], storageClasses: ['fast'], etcdMembers: false })).toMatchObject([
    { level: 'warning' },
  ])
})
