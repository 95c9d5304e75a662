import type { Pipeline } from '@azure/core-rest-pipeline'
import { z } from 'zod'
import type { Autoscaler } from '../../core/strategies/replace/autoscalers.ts'
import { PortError } from '../../ports/errors.ts'
import type { Autoscalers } from '../../ports/machines.ts'
import type { AzureClient } from '../azure/client.ts'
import { errorCodeOf } from '../azure/errors.ts'
import { getJson } from '../azure/get-json.ts'
import { partsOf } from '../azure/ids.ts'
import { text, understood } from '../azure/schema.ts'

const WHAT = 'list the autoscale settings'
const PATH = 'providers/Microsoft.Insights/autoscalesettings?api-version=2022-10-01'

const pageAnswer = z.object({ value: z.array(z.unknown()), nextLink: text })
const settingAnswer = z.object({
  name: z.string(),
  properties: z.object({
    enabled: z.boolean().nullish(),
    targetResourceUri: text,
    profiles: z.array(z.object({ capacity: z.object({ maximum: z.coerce.number() }) })),
  }),
})

/** Reads the settings of Azure Monitor's autoscaler in the resource group. `groupUrl` is the URL of that group. */
export async function readAutoscalers(
  client: AzureClient,
  groupUrl: string,
  signal: AbortSignal,
): Promise<Autoscalers> {
  try {
    const settings = await client.list(WHAT, settingAnswer, signal, ({ pipeline }) =>
      itemsAt(`${groupUrl}/${PATH}`, pipeline),
    )
    return { kind: 'read', autoscalers: settings.flatMap((one) => toAutoscaler(one, client.resourceGroup)) }
  } catch (error) {
    if (!(error instanceof PortError) || (error.kind !== 'refused' && error.kind !== 'notFound')) throw error
    const code = errorCodeOf(error)
    // A subscription that has never used Azure Monitor has no autoscale settings.
    if (code === 'MissingSubscriptionRegistration') return { kind: 'read', autoscalers: [] }
    const why =
      code === 'AuthorizationFailed' ? 'add Microsoft.Insights/autoscalesettings/read to the role' : error.message
    return {
      kind: 'unknown',
      why: `noderoll could not check whether Azure's autoscaler allows the additional instances; ${why}`,
    }
  }
}

function toAutoscaler({ name, properties }: z.output<typeof settingAnswer>, resourceGroup: string): Autoscaler[] {
  const target = partsOf(properties.targetResourceUri ?? '')
  const isOurs = target.type === 'virtualmachinescalesets' && target.group === resourceGroup.toLowerCase()
  if (!isOurs || !properties.enabled) return []
  return [{ name, group: target.name, maxima: properties.profiles.map(({ capacity }) => capacity.maximum) }]
}

/** The SDK for compute resources has no call for this list. */
async function* itemsAt(first: string, pipeline: Pipeline): AsyncGenerator<unknown> {
  for (let url: string | null | undefined = first; url;) {
    const page: z.output<typeof pageAnswer> = understood(WHAT, pageAnswer, await getJson(url, pipeline))
    yield* page.value
    url = page.nextLink
  }
}
