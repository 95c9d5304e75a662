import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { z } from 'zod'
import { contentOf } from '../../../src/providers/cloudstack/client.ts'
import { stateOfJob } from '../../../src/providers/cloudstack/errors.ts'
import {
  clusterAnswer,
  diskOfferingAnswer,
  errorAnswer,
  groupAnswer,
  jobAnswer,
  offeringAnswer,
  submittedAnswer,
  vmAnswer,
  volumeAnswer,
} from '../../../src/providers/cloudstack/schema.ts'
import { startCloudStack } from '../../support/cloudstack/stand-in.ts'

const FOLDER = new URL('../../fixtures/cloudstack/', import.meta.url)
const read = (path: string) => readFileSync(new URL(path, FOLDER), 'utf8')

/** The schema for each kind of response. The key is the field that identifies this kind. */
const SCHEMAS: Readonly<Record<string, z.ZodType>> = {
  kubernetescluster: clusterAnswer,
  virtualmachine: vmAnswer,
  volume: volumeAnswer,
  serviceoffering: offeringAnswer,
  diskoffering: diskOfferingAnswer,
  affinitygroup: groupAnswer,
  jobstatus: jobAnswer,
  errorcode: errorAnswer.required({ errorcode: true, errortext: true }),
  jobid: submittedAnswer,
}

/** Responses to commands that noderoll does not send. */
const OTHERS = /SupportedVersion|createServiceOffering|ClusterConfig|listAsyncJobs|AffinityGroupTypes|listTemplates/i
const FILES = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' })
  .filter((path) => /\/.*\.json$/.test(path))
  .filter((path) => !OTHERS.test(path))

describe('recorded responses of CloudStack servers', () => {
  it.each(FILES)('%s is understood', (path) => {
    // One recorded file uses the key `listVirtualMachines`. Replace it with the key that a real server sends.
    const body = contentOf(read(path).replace('"listVirtualMachines"', '"listvirtualmachinesresponse"')) as object
    const kind = Object.keys(SCHEMAS).find((field) => field in body) ?? ''
    const found = (body as Readonly<Record<string, unknown>>)[kind]

    for (const one of Array.isArray(found) ? found : [body]) expect(SCHEMAS[kind]?.safeParse(one).success).toBe(true)
  })

  it.each([
    ['libcloud/queryAsyncJobResult_17177.json', { kind: 'failed', why: '530: CloudStack reported no reason' }],
    ['libcloud/queryAsyncJobResult_17188.json', { kind: 'done' }],
    ['golang-cloudstack-library/queryAsyncJobResult.failed530.json', { kind: 'failed' }],
    ['golang-cloudstack-library/queryAsyncJobResult.destroyed.json', { kind: 'done' }],
    ['jclouds/queryasyncjobresultresponse-virtualmachine.json', { kind: 'done' }],
  ])('B26 %s has the expected result', (path, expected) => {
    expect(stateOfJob(jobAnswer.parse(contentOf(read(path))))).toMatchObject(expected)
  })
})

interface Fields {
  readonly list_key?: string
  readonly item?: Readonly<Record<string, string>>
}

it('the simulated CloudStack returns only fields that a server has, with the same types', async () => {
  const { cloud, cloudStack, machines } = await startCloudStack({
    affinityGroups: [{ name: 'a', explicitDedication: false }],
  })
  onTestFinished(() => cloudStack.close())
  cloud.addMachine({ cluster: 'blue', name: 'blue-node-1', type: 'worker', affinityGroups: ['a'] })
  const answers = cloudStack.recordAnswers()
  await machines.list(AbortSignal.timeout(10_000) as Parameters<typeof machines.list>[0])
  const known: Readonly<Record<string, Fields>> = JSON.parse(read('api-fields-4.22.1.json'))

  const types = { string: 'string', bool: 'boolean', int: 'number', int64: 'number' } as const
  const compared = answers.flatMap(({ command, body }) => {
    const { list_key: key = '', item = {} } = known[command] ?? {}
    const items = (body as Readonly<Record<string, readonly object[]>>)[key] ?? []
    return items.flatMap(Object.entries).map(([name, value]) => {
      const type = types[item[name] as keyof typeof types] ?? (item[name] === undefined ? 'no such field' : 'object')
      return [command, name, typeof value, type]
    })
  })

  expect(new Set(compared.map(([command]) => command)).size).toBe(6)
  expect(compared.filter(([, , has, wants]) => has !== wants)).toEqual([])
})
