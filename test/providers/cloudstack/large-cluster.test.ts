import { expect, it, onTestFinished } from 'vitest'
import { startCloudStack } from '../../support/cloudstack/stand-in.ts'
import { patient } from '../../support/kubernetes/bed.ts'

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

it("lists no volume of another account, except that of the cluster's own VM", async () => {
  const { cloud, cloudStack, machines } = await startCloudStack({ foreignVms: ['added', 'stranger'] })
  onTestFinished(() => cloudStack.close())
  for (const name of ['w-1', 'added']) cloud.addMachine({ cluster: 'blue', name, type: 'worker', rootDiskGiB: 50 })
  cloud.addMachine({ cluster: 'red', name: 'stranger', type: 'worker' })
  const answers = cloudStack.recordAnswers()

  expect((await machines.list(patient())).machines).toMatchObject([{ rootDiskGiB: 50 }, { rootDiskGiB: 50 }])
  expect(answers.filter(({ command }) => command === 'listVolumes')).toMatchObject([
    { body: { count: 1 } },
    { body: { count: 1 } },
  ])
})

it('lists the volumes of a project, where CloudStack accepts no account', async () => {
  const { cloud, cloudStack, machines } = await startCloudStack(
    {},
    { projectId: '7b1c0f52-3a9e-4d61-8c27-5e0a4b9d1f36' },
  )
  onTestFinished(() => cloudStack.close())
  cloud.addMachine({ cluster: 'blue', name: 'w-1', type: 'worker', rootDiskGiB: 50 })

  expect((await machines.list(patient())).machines).toMatchObject([{ rootDiskGiB: 50 }])
})
