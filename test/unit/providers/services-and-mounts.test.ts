import { expect, it } from 'vitest'
import { lossesOfHost, offerOfHost } from '../../../src/core/offer/host-offer.ts'
import { boundedOffer } from '../../../src/core/offer/offer-of-node.ts'
import { hostStateIn } from '../../../src/providers/ssh/services-and-mounts.ts'

it.each([
  [1, 'a disk that fstab lacks', '/mnt/my\\x20data xfs /dev/sdb1'],
  [1, 'the disk of the kubelet', '/var/lib/kubelet ext4 /dev/mapper/vg-kubelet'],
  [1, 'a disk of Longhorn that fstab lacks', '/var/lib/longhorn/disk1 ext4 /dev/sdb'],
  [1, 'a dataset', '/tank/db zfs tank/db'],
  [1, 'a share from fstab', '/var/lib/rancher/k3s/storage nfs4 nas:/k3s\nconfigured /var/lib/rancher/k3s/storage'],
  [0, 'the volume of a pod', '/data/k8s/pods/1f/volumes/kubernetes.io~csi/pvc-1/mount ext4 /dev/longhorn/pvc-1'],
  [0, 'a staged volume', '/var/lib/kubelet/plugins/kubernetes.io/csi/rbd/9a/globalmount ext4 /dev/rbd0'],
  [0, 'the layer of a container', '/run/containerd/io.containerd.runtime.v2.task/k8s.io/3c/rootfs zfs tank/12'],
  [0, 'a snap', '/snap/core22/1748 squashfs /dev/loop0\nconfigured /snap/core22/1748'],
  [0, 'a USB stick', '/media/ops/stick vfat /dev/sdc1'],
  [0, 'a home folder from autofs', '/home/ops nfs4 nas:/home/ops'],
])('demands %i mounts for %s', (count, _, line) => {
  expect(offerOfHost(hostStateIn(`Boot=1\nmounted ${line}\n\n`)).mounts).toHaveLength(count)
})

it.each([
  [1, 'Id=haproxy.service'],
  [0, 'Id=user@1000.service'],
  [0, 'Id=serial-getty@ttyS0.service'],
  [0, 'Id=backup.service\nTriggeredBy=backup.timer'],
])('demands %i services for %j', (count, unit) => {
  expect(offerOfHost(hostStateIn(`Boot=1\n\n${unit}\nSubState=running\n`)).services).toHaveLength(count)
})

it.each([
  [1, 'no'],
  [0, 'yes'],
])('finds %i losses in an inactive service with ConditionResult=%s', (count, result) => {
  const unit = ['Id=keepalived.service', 'ActiveState=inactive', 'ConditionTimestampMonotonic=9', 'ConditionResult=']
  const now = hostStateIn(['Boot=2', '', ...unit].join('\n') + result)

  expect(lossesOfHost({ bootId: '1', services: ['keepalived.service'], mounts: [] }, now)).toHaveLength(count)
})

it('keeps the offer of a host with very many mounts short enough for its annotation', () => {
  const mounts = Array.from({ length: 600 }, (_, index) => `/tank/dataset-${index}`)

  const oneshots = Array.from({ length: 700 }, (_, index) => `setup-${index}.service`)

  const offer = boundedOffer({ taints: [], host: { bootId: '1', services: ['haproxy.service'], oneshots, mounts } })

  expect(JSON.stringify(offer).length).toBeLessThanOrEqual(5_000)
  expect(offer.host?.services).toEqual(['haproxy.service'])
})

it.each([
  [1, 'a disk that fstab lacks', '/data xfs /dev/sdb1'],
  [1, 'a disk with noauto', '/data xfs /dev/sdb1\nconfigured /data'],
  [1, 'a folder that somebody has bound', '/data xfs /dev/sdb1[/srv/data]'],
  [0, 'a disk from fstab', '/data xfs /dev/sdb1\nconfigured /data/\nboots /data/'],
  [0, 'the root, which the kernel mounts', '/ ext4 /dev/root'],
  [0, 'a dataset, which ZFS mounts', '/tank/db zfs tank/db'],
  [0, 'the folder that the kubelet binds to itself', '/var/lib/kubelet ext4 /dev/sda1[/var/lib/kubelet]'],
  [0, 'a USB stick', '/media/ops/stick vfat /dev/sdc1'],
])('expects a boot to lose %i mounts for %s', (count, _, line) => {
  expect(hostStateIn(`Boot=1\nmounted ${line}\n\n`).notInBoot).toHaveLength(count)
})

it.each([
  [1, 'UnitFileState=disabled'],
  [0, 'UnitFileState=enabled'],
  [0, 'UnitFileState=static'],
  [0, 'UnitFileState=disabled\nTriggeredBy=ssh.socket'],
  [0, 'UnitFileState=disabled\nBusName=org.freedesktop.UPower'],
  [0, 'UnitFileState=disabled\nWantedBy=kubelet.service'],
  [0, 'UnitFileState=disabled\nBoundBy=docker.service'],
])('expects a boot to lose %i services for %j', (count, unit) => {
  expect(hostStateIn(`Boot=1\n\nId=a.service\nSubState=running\n${unit}\n`).notInBoot).toHaveLength(count)
})

it.each([
  [1, 'ActiveState=failed'],
  [1, 'ActiveState=activating'],
  [0, 'ActiveState=active\nSubState=exited'],
  [0, 'ActiveState=inactive\nConditionTimestampMonotonic=9\nConditionResult=no'],
])('finds %i losses in a oneshot service with %j', (count, unit) => {
  const before = { bootId: '1', services: [], oneshots: ['ufw.service'], mounts: [] }

  expect(lossesOfHost(before, hostStateIn(`Boot=2\n\nId=ufw.service\n${unit}\n`))).toHaveLength(count)
})

it('follows a renamed service, and quotes its name for the shell', () => {
  const services = [String.raw`vpn@my\x2dsite.service`]
  const names = String.raw`Names=new.service "vpn@my\\x2dsite.service"`
  const now = hostStateIn(`Boot=2\n\nId=new.service\n${names}\nActiveState=failed\n`, services)

  expect(lossesOfHost({ bootId: '1', services, mounts: [] }, now)).toMatchObject([
    { why: expect.stringContaining(`systemctl status '${services[0]}'`) },
  ])
})
