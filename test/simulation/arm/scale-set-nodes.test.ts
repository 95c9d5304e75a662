import type { ComputeManagementClient } from '@azure/arm-compute'
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { type ArmCluster, startArmCluster } from '../../../simulation/arm/arm-cluster.ts'
import type { KubeObject } from '../../../simulation/kube-api.ts'
import { cleanCluster } from '../../support/kubernetes/clean.ts'
import { type RealControlPlane, realControlPlane } from '../../support/run/parts.ts'
import { waitUntil } from '../../support/wait.ts'
import { computeClient, OFTEN } from './compute-client.ts'

const GROUP = 'RG-Nodes'
const POOL = 'workers'

let kubernetes: RealControlPlane
let cluster: ArmCluster
let compute: ComputeManagementClient

beforeAll(async () => {
  kubernetes = await realControlPlane()
})

beforeEach(async () => {
  cluster = await startArmCluster({
    ...{ kubernetes: kubernetes.accessOf('kubelet'), cluster: 'blue', resourceGroup: GROUP, workers: 0 },
    prepare: (arm, resourceGroup) => {
      arm.addScaleSet({
        ...{ name: POOL, resourceGroup, size: 'Standard_D2s_v5', capacity: 2 },
        node: { cluster: 'blue', labels: { pool: POOL } },
      })
    },
  })
  compute = computeClient(cluster.arm)
})

afterEach(async () => {
  await cluster.close()
  await cleanCluster(kubernetes)
})

const nodes = () => kubernetes.api.list('/api/v1/nodes')
const untilNodes = (names: readonly string[]) =>
  waitUntil(
    async () => {
      const found = await nodes()
      return JSON.stringify(found.map(nameOf).sort()) === JSON.stringify(names) ? found : null
    },
    { for: `the nodes ${names.join(', ')}` },
  )
const nameOf = ({ metadata }: KubeObject): string => metadata.name

describe('nodes of a simulated scale set', () => {
  it('B22 have the computer name in lower case, and a providerID with the decimal instance id', async () => {
    cluster.arm.scaleSets.get(POOL).nextInstance = 11
    await compute.virtualMachineScaleSets.update(GROUP, POOL, { sku: { capacity: 3 } }, OFTEN)

    const found = await untilNodes(['workers000000', 'workers000001', 'workers00000b'])

    const node = found.find((one) => nameOf(one) === 'workers00000b')
    const { subscriptionId } = cluster.arm.settings
    expect(node?.spec.providerID).toBe(
      `azure:///subscriptions/${subscriptionId}/resourceGroups/rg-nodes/providers/Microsoft.Compute/virtualMachineScaleSets/workers/virtualMachines/11`,
    )
    expect(node?.metadata.labels).toMatchObject({ pool: POOL })
    const vm = await compute.virtualMachineScaleSetVMs.get(GROUP, POOL, '11')
    expect(vm.osProfile?.computerName).toBe('workers00000B')
  })

  it('are deleted together with their instance', async () => {
    await compute.virtualMachineScaleSets.deleteInstances(GROUP, POOL, { instanceIds: ['0'] }, OFTEN)

    await untilNodes(['workers000001'])
    expect((await compute.virtualMachineScaleSets.get(GROUP, POOL)).sku?.capacity).toBe(1)
  })

  it('boot again when their instance gets a new image', async () => {
    const bootId = async () => {
      const node = (await nodes()).find((one) => nameOf(one) === 'workers000000')
      return node?.status.nodeInfo.bootID
    }
    const before = await bootId()

    await compute.virtualMachineScaleSetVMs.reimage(GROUP, POOL, '0', OFTEN)

    const after = await waitUntil(
      async () => {
        const id = await bootId()
        return id === before ? null : id
      },
      { for: 'another boot id' },
    )
    expect([before, after]).toEqual([expect.any(String), expect.any(String)])
  })
})
