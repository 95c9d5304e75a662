import { expect, it, onTestFinished } from 'vitest'
import { startCloudStack } from '../../support/cloudstack/stand-in.js'
import { patient } from '../../support/kubernetes/bed.js'

it('B27 reads all pages of a cluster with 600 VMs, and tolerates Alert while the last VM is down', async () => {
  const { cloud, cloudStack, machines } = await startCloudStack()
  onTestFinished(() => cloudStack.close())
  for (let number = 1; number <= 600; number++)
    cloud.addMachine({ cluster: 'blue', name: `blue-node-${number}`, type: 'worker', offering: 'small' })

  expect(await machines.clusterOperation(patient())).toBeNull()
  cloud.crash('blue-node-600')
  expect(await machines.clusterOperation(patient())).toBeNull()
  const all = (await machines.list(patient())).machines

  expect(all).toHaveLength(600)
  expect(all.filter(({ rootDiskGiB }) => rootDiskGiB === null)).toEqual([])
  expect(all.filter(({ power }) => power === 'stopped').map(({ name }) => name)).toEqual(['blue-node-600'])
})
