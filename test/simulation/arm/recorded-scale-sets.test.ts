import { readFileSync } from 'node:fs'
import { Agent, fetch } from 'undici'
import { afterEach, describe, expect, it } from 'vitest'
import { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'
import type { Interaction } from './recordings.ts'
import { RECORDED_SIZES, replay } from './replay.ts'

const SUBSCRIPTION = '00000000-0000-0000-0000-000000000000'
const RG = 'rg-1'
const POOL = 'pool-1'
const ERRORS: (Interaction & { readonly title: string })[] = JSON.parse(
  readFileSync(new URL('../../fixtures/azure/errors.json', import.meta.url), 'utf8'),
).items

interface Story {
  readonly file: string
  readonly location: string
  /** VM size of the scale set at the start of the recording. If undefined, the recording creates the scale set. */
  readonly size?: string
  /** Ids of the instances at the start of the recording. */
  readonly ids?: readonly number[]
  readonly leaveOut?: RegExp
}

const DS1 = 'Standard_DS1_v2'

const STORIES: Story[] = [
  { file: 'vmss-etag-2025', location: 'eastus2' },
  { file: 'vmss-vm-etag-2025', location: 'eastus2' },
  { file: 'vmss-instance-ops-2022', location: 'eastus', size: 'Standard_D1_v2', ids: [1] },
  { file: 'vmss-manual-upgrade', location: 'eastus', size: 'Standard_A0', ids: [1, 3] },
  { file: 'vmss-delete-instances', location: 'westus', size: DS1, ids: [1, 3, 4, 5] },
  { file: 'vmss-instance-wildcard-deallocate-delete', location: 'westus', size: DS1, ids: [0, 1] },
  { file: 'vmss-protection-policy', location: 'westus', size: DS1, ids: [0] },
  { file: 'vmss-reimage', location: 'westus', size: DS1, ids: [1] },
  { file: 'vmss-scale-put-capacity-only', location: 'westus', size: DS1, ids: [1, 3, 4, 5, 7] },
  { file: 'vmss-update-instances-and-stop-start', location: 'westus', size: DS1, ids: [1, 3, 4, 5, 7] },
  {
    ...{ file: 'vmss-rolling-upgrade-cancel', location: 'eastus', size: DS1, ids: [0] },
    // The simulated API can report a rolling upgrade of Azure, but not run one.
    leaveOut: /osRollingUpgrade|cancel|operations/,
  },
]

describe('scale sets of the simulated ARM API, compared with recorded traffic of Azure', () => {
  let arm: ArmCloud

  afterEach(() => arm.close())

  // biome-ignore lint/suspicious/useExpect: the assertions are in the function that it calls.
  it.each(STORIES)(
    'answers the requests of $file with the recorded status, async headers and body keys',
    async (story) => {
      await start(story)

      await replay(arm, story.file, story.leaveOut)
    },
  )

  it.each(
    ERRORS.filter(({ request }) =>
      /virtualMachineScaleSets\/pool-1\/(delete|manualupgrade|virtualM)/.test(request.path),
    ),
  )('returns exactly the recorded status and error: $request.method $title', async ({ request, response }) => {
    const isMissing = response.status === 404
    await start({ file: '', location: 'westus', size: DS1, ids: isMissing ? [1] : [0] })
    if (!isMissing) Object.assign(arm.vm(`${POOL}_0`), { etag: 1 })

    const answer = await fetch(arm.url + request.path, {
      method: request.method,
      headers: { authorization: 'Bearer t', 'if-match': '"invalid-etag"' },
      ...(request.method === 'GET' ? {} : { body: JSON.stringify(request.body ?? { instanceIds: ['999'] }) }),
      dispatcher: new Agent({ connect: { ca: arm.ca } }),
    })

    expect(answer.status).toBe(response.status)
    expect(await answer.json()).toEqual(response.body)
  })

  async function start({ location, size, ids = [] }: Story): Promise<void> {
    const forever = 3_600_000
    arm = new ArmCloud({
      ...{ subscriptionId: SUBSCRIPTION, location, skus: RECORDED_SIZES, retryAfterSeconds: 10 },
      delays: { deallocateMs: forever, startMs: forever, updateMs: forever },
    })
    await arm.start()
    arm.state.resourceGroups.push(RG)
    if (size === undefined) return
    const set = arm.addScaleSet({ name: POOL, resourceGroup: RG, size, capacity: 0 })
    for (const id of ids) {
      set.nextInstance = id
      arm.scaleSets.change(POOL, { capacity: set.capacity + 1 })
      arm.finishOperations()
    }
    set.rollingUpgrade = 'RollingForward'
  }
})
