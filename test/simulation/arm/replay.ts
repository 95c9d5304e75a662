import { Agent, fetch } from 'undici'
import { expect } from 'vitest'
import type { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'
import type { ArmSku } from '../../../simulation/arm/arm-skus.ts'
import { fields, type Interaction, keysOf, recording, SOMETIMES } from './recordings.ts'

/** The VM sizes in the recordings, with the properties that the simulated API needs. */
export const RECORDED_SIZES: ArmSku[] = [
  ['Standard_D3_v2', 4, 14],
  ['Standard_DS1_v2', 1, 3.5],
  ['Standard_DS2_v2', 2, 7],
  ['Standard_B1ls', 1, 0.5],
  ['Standard_B1ms', 1, 2],
  ['Standard_D2_v2', 2, 7],
  ['Standard_D2s_v3', 2, 8],
  ['Standard_D1_v2', 1, 3.5],
  ['Standard_A0', 1, 0.75],
].map(([name, cores, memory]) => ({
  resourceType: 'virtualMachines',
  name: String(name),
  family: 'anyFamily',
  locations: ['eastus', 'eastus2', 'westus', 'westus2', 'westcentralus'],
  capabilities: Object.entries({
    vCPUs: cores,
    MemoryGB: memory,
    MaxResourceVolumeMB: 4096,
    HyperVGenerations: 'V1,V2',
    PremiumIO: 'True',
    MaxDataDiskCount: 8,
    MaxNetworkInterfaces: 2,
  }).map(([key, value]) => ({ name: key, value: String(value) })),
}))

/**
 * Sends the recorded requests of a file to the simulated API. Expects the recorded status codes, async headers and body
 * keys. Skips requests whose path matches `leaveOut`.
 */
export async function replay(arm: ArmCloud, file: string, leaveOut?: RegExp): Promise<void> {
  const dispatcher = new Agent({ connect: { ca: arm.ca } })
  /** Maps the id of a recorded operation to the URLs of the same operation in the simulated API. */
  const operations = new Map<string, { async: string; monitor: string }>()
  const all = recording(file)

  for (const [at, interaction] of all.entries()) {
    const { request, response } = interaction
    if (leaveOut?.test(request.path)) continue
    const ended = fields(response.body).status === 'Succeeded' || request.path.includes('monitor=true')
    // Some recordings do not contain the last poll of an operation. So also end the operation before a disk request.
    if (ended || /\/disks\//i.test(request.path)) arm.finishOperations()
    const url = operationUrl(request.path, operations) ?? arm.url + request.path
    const answer = await fetch(url, {
      method: request.method,
      headers: {
        authorization: 'Bearer t',
        'content-type': 'application/json',
        ...(fields(request.body).etag === undefined ? {} : { 'if-match': `"${fields(request.body).etag}"` }),
      },
      ...(hasBody(interaction) ? { body: JSON.stringify(bodyOf(interaction)) } : {}),
      dispatcher,
    })
    const text = await answer.text()
    const where = `${file} #${at} ${request.method} ${request.path.slice(0, 140)}`

    expect(answer.status, where).toBe(response.status)
    expectHeaders(interaction, answer.headers, where)
    expectKeys(interaction, text === '' ? undefined : JSON.parse(text), where)
    remember(interaction, answer.headers, operations)
  }
}

function hasBody({ request }: Interaction): boolean {
  return request.method === 'POST' ? fields(request.body) === request.body : request.method !== 'GET'
}

function bodyOf({ request, response }: Interaction): unknown {
  if (request.body !== undefined && request.body !== null) return request.body
  // Some recordings have no request bodies. In that case, the response shows which size was requested.
  const { hardwareProfile } = fields(fields(response.body).properties)
  return hardwareProfile === undefined ? {} : { properties: { hardwareProfile } }
}

function operationUrl(path: string, operations: Map<string, { async: string; monitor: string }>): string | undefined {
  const id = /operations\/([^?]+)/i.exec(path)?.[1]
  const known = id === undefined ? undefined : operations.get(id)
  return path.includes('monitor=true') ? known?.monitor : known?.async
}

function remember(
  { response }: Interaction,
  headers: { get(name: string): string | null },
  operations: Map<string, { async: string; monitor: string }>,
): void {
  const id = /operations\/([^?]+)/i.exec(response.headers['azure-asyncoperation'] ?? '')?.[1]
  if (id === undefined) return
  operations.set(id, {
    async: headers.get('azure-asyncoperation') ?? '',
    monitor: headers.get('location') ?? '',
  })
}

function expectHeaders({ response }: Interaction, headers: { has(name: string): boolean }, where: string): void {
  for (const name of ['azure-asyncoperation', 'location']) {
    expect(headers.has(name), `${where}: ${name}`).toBe(name in response.headers)
  }
  // Check only the headers that the recording contains, because some recordings omit them.
  const kept = ['retry-after', 'etag', 'azure-asyncnotification', 'x-ms-failure-cause'].filter(
    (name) => name in response.headers,
  )
  expect(
    kept.filter((name) => !headers.has(name)),
    where,
  ).toEqual([])
}

function expectKeys({ response }: Interaction, body: unknown, where: string): void {
  const recorded = keysOf(response.body)
  const ours = keysOf(body)
  const missing = recorded.filter((key) => !ours.includes(key) && !SOMETIMES.has(key))
  const invented = ours.filter((key) => !recorded.includes(key) && !SOMETIMES.has(key))
  const emptyList = recorded.length === 1 && recorded[0] === 'value'
  expect({ missing, invented: emptyList ? [] : invented }, where).toEqual({ missing: [], invented: [] })
}
