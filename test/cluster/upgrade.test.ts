import { expect, it } from 'vitest'
import { UPGRADE } from '../../scripts/programs/cluster-programs.mjs'
import { ClusterBed } from '../support/cluster/cluster-bed.ts'
import { BIN } from '../support/cluster/host-setup.ts'
import { NODES } from '../support/cluster/real-cluster.ts'
import { programFiles, specOfRelease } from '../support/cluster/release.ts'

it('upgrades containerd, the kubelet and kube-proxy without a lost request', async () => {
  const bed = await ClusterBed.open()
  const { kubernetes, newContainerd } = bed.cluster.programs
  const release = {
    containerd: { files: programFiles(newContainerd, '/usr/bin', 'containerd', 'containerd-shim-runc-v2', 'ctr') },
    kubelet: { version: UPGRADE.to, files: programFiles(kubernetes, BIN, 'kubelet') },
    'kube-proxy': { version: UPGRADE.to, files: programFiles(kubernetes, BIN, 'kube-proxy') },
  }

  await bed.expectToComplete(await specOfRelease(release, bed.cluster))

  const onEachNode = (text: string) => NODES.map(() => expect.stringContaining(text))
  expect(await bed.reported('kubeletVersion')).toEqual(onEachNode(UPGRADE.to))
  expect(await bed.reported('containerRuntimeVersion')).toEqual(onEachNode('containerd://1.7.'))
  const runningProxy = '/proc/$(systemctl show -p MainPID --value kube-proxy)/exe'
  expect(await bed.onNodes(`${runningProxy} --version`)).toEqual(onEachNode(UPGRADE.to))
})
