import { Agent, fetch } from 'undici'
import { afterEach, describe, expect, it } from 'vitest'
import { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'
import { type ArmSku, simulatedSkus } from '../../../simulation/arm/arm-skus.ts'
import type { NewVm } from '../../../simulation/arm/new-vm.ts'
import { SKUS as RECORDED_SKUS, REGION } from '../../support/azure/stand-in.ts'
import { fields, type Interaction, recording } from './recordings.ts'
import { RECORDED_SIZES, replay } from './replay.ts'

const SUBSCRIPTION = '00000000-0000-0000-0000-000000000000'
const RG = 'rg-1'

interface Story {
  readonly file: string
  readonly location: string
  readonly vm?: Partial<NewVm> & { size: string }
  readonly disks?: readonly string[]
  /** The test skips recorded requests whose path matches this pattern. Such requests do not concern VMs or disks. */
  readonly leaveOut?: RegExp
}

const STORIES: Story[] = [
  {
    file: 'vm-deallocate-growosdisk-start',
    location: 'westcentralus',
    vm: { size: 'Standard_D3_v2', osDiskGiB: 30, generation: 'V1' },
  },
  {
    file: 'vm-poweroff-start-deallocate-resize',
    location: 'eastus',
    vm: { size: 'Standard_DS1_v2', osDiskGiB: 30, generation: 'V1', tags: { firsttag: '1' } },
  },
  { file: 'vm-power-ops-2022', location: 'eastus', vm: { size: 'Standard_D2_v2', generation: 'V1' } },
  {
    file: 'vm-ppg-change-deallocated',
    location: 'westus',
    vm: { size: 'Standard_DS1_v2', osDiskGiB: 30, generation: 'V1' },
  },
  { file: 'vm-resize-running-inplace', location: 'eastus', vm: { size: 'Standard_B1ls', generation: 'V1' } },
  { file: 'vm-available-sizes', location: 'eastus', vm: { size: 'Standard_B1ls', generation: 'V1' } },
  { file: 'vm-etag-2025', location: 'eastus2' },
  { file: 'disk-ops-2025', location: 'eastus2' },
  { file: 'disk-ops-2024', location: 'westus2', leaveOut: /resourceGroups\/rg-1\?/ },
  { file: 'disk-grow-unattached', location: 'westus' },
  { file: 'disk-grow-fluent-2020', location: 'westcentralus' },
  { file: 'usages', location: 'westus' },
]

describe('the simulated ARM API, compared with recorded traffic of Azure', () => {
  let arm: ArmCloud

  afterEach(() => arm.close())

  // biome-ignore lint/suspicious/useExpect: the assertions are in the function that it calls.
  it.each(STORIES)(
    'answers the requests of $file with the recorded status, async headers and body keys',
    async (story) => {
      await prepare(story)
      await replay(arm, story.file, story.leaveOut)
    },
  )

  // Compare with recordings, because the OpenAPI files in this repository do not describe the list of VM sizes.
  it('lists the recorded VM sizes of a region, and gives simulated sizes the same keys', async () => {
    const listed = async (skus: readonly ArmSku[]): Promise<object[]> => {
      arm = new ArmCloud({ subscriptionId: SUBSCRIPTION, location: REGION, skus })
      await arm.start()
      const answer = await fetch(
        `${arm.url}/subscriptions/${SUBSCRIPTION}/providers/Microsoft.Compute/skus?api-version=2021-07-01&$filter=${encodeURIComponent(`location eq '${REGION}'`)}`,
        {
          headers: { authorization: 'Bearer t' },
          dispatcher: new Agent({ connect: { ca: arm.ca } }),
        },
      )
      expect(answer.status).toBe(200)
      return ((await answer.json()) as { value: object[] }).value
    }

    const recorded = await listed(RECORDED_SKUS)
    await arm.close()
    const simulated = await listed(simulatedSkus(REGION))

    expect(recorded.length).toBeGreaterThan(5)
    expect(recorded).toEqual(RECORDED_SKUS.filter(({ locations }) => locations.includes(REGION)))
    const known = new Set(recorded.flatMap(pathsOf))
    const always = [...known].filter((path) => recorded.every((sku) => pathsOf(sku).includes(path)))
    for (const sku of simulated) {
      const paths = pathsOf(sku)
      expect(paths.filter((path) => !known.has(path))).toEqual([])
      expect(always.filter((path) => !path.includes('capabilities.') && !paths.includes(path))).toEqual([])
    }
  })

  async function prepare({ location, vm, file }: Story): Promise<void> {
    const forever = 3_600_000
    arm = new ArmCloud({
      ...{ subscriptionId: SUBSCRIPTION, location, skus: RECORDED_SIZES, retryAfterSeconds: 10 },
      delays: { deallocateMs: forever, startMs: forever, updateMs: forever, diskMs: forever },
    })
    await arm.start()
    arm.state.resourceGroups.push(RG)
    for (const name of placementGroupsIn(recording(file))) arm.addPlacementGroup({ resourceGroup: RG, name })
    if (vm === undefined) return
    arm.addVm({ ...vm, name: 'node-1', resourceGroup: RG })
    renameOsDisk(file)
  }

  /** Gives the OS disk the name that it has in the recording. */
  function renameOsDisk(file: string): void {
    const path = recording(file).find(({ request }) => /\/disks\//.test(request.path))?.request.path
    const name = /\/disks\/([^?/]+)/.exec(path ?? '')?.[1]
    if (name === undefined) return
    const disk = arm.osDisk('node-1')
    const key = `${RG}/${name}`.toLowerCase()
    arm.state.disks[key] = { ...disk, name }
    Object.assign(arm.vm('node-1'), { osDisk: key })
  }
})

/** Returns the paths of all keys in a JSON value. For `{name: 'a', value: 1}`, the paths are `name a` and `value`. */
function pathsOf(value: unknown): string[] {
  if (Array.isArray(value)) return [...new Set(value.flatMap(pathsOf))]
  return Object.entries(fields(value)).flatMap(([key, one]) => [
    key === 'name' && 'value' in fields(value) ? `name ${one}` : key,
    ...pathsOf(one).map((path) => `${key}.${path}`),
  ])
}

function placementGroupsIn(all: Interaction[]): string[] {
  const ids = JSON.stringify(all).match(/proximityPlacementGroups\/([^"/]+)/g) ?? []
  return [...new Set(ids.map((id) => id.slice(id.indexOf('/') + 1)))]
}
