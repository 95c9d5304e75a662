import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { drainPermissions, type Permission, uncordonPermissions } from '../../../../src/core/access/permissions.ts'
import { sayFinding } from '../../../../src/core/findings/finding.ts'
import { drainRightsRefusals } from '../../../../src/ports/drain-rights.ts'
import { deadline } from '../../../support/deadline.ts'

const say = ({ verb, group, resource, subresource, name = '' }: Permission): string =>
  `${verb} ${group} ${resource}${subresource ? `/${subresource}` : ''} ${name}`

function rightsIn(file: string, ...roles: string[]): string[] {
  const objects = parseAllDocuments(readFileSync(new URL(`../../../../deploy/${file}`, import.meta.url), 'utf8'))
  const rules = objects
    .map((one) => one.toJS())
    .flatMap((one) => (roles.includes(one.metadata.name) && one.rules) || [])
  return rules.flatMap(({ verbs, apiGroups: [group] = [], resources = [], resourceNames: [name] = [] }) =>
    resources.flatMap((resource: string) => verbs.map((verb: string) => say({ verb, group, resource, name }))),
  )
}

const NEEDED = [...drainPermissions('ops').map(say), 'create coordination.k8s.io leases noderoll']

it('the first two roles of deploy/drain.yaml have exactly the rights that a drain demands', () => {
  expect(rightsIn('drain.yaml', 'noderoll-drain', 'noderoll-drain-records').sort()).toEqual([...NEEDED].sort())
})

it.each([
  ['drain.yaml', 'noderoll-drain', 'noderoll-drain-records', 'noderoll-drain-node-leases'],
  ['rbac.yaml', 'noderoll', 'noderoll-records', 'noderoll-node-leases'],
])('deploy/%s has the rights that an uncordon demands', (file, ...roles) => {
  expect(rightsIn(file, ...roles)).toEqual(expect.arrayContaining(uncordonPermissions('ops').map(say)))
})

it('a worker with start-first.yaml has these rights, and those of the checks', () => {
  expect(rightsIn('rbac.yaml', 'noderoll', 'noderoll-records', 'noderoll-start-first')).toEqual(
    expect.arrayContaining([...NEEDED, ...rightsIn('drain.yaml', 'noderoll-drain-checks')]),
  )
})

async function refusalsWithout(lacking: RegExp, hasRecords: boolean, answer: false | null = false): Promise<string[]> {
  const isAllowed = async (one: Permission) => (lacking.test(say(one)) ? answer : true)
  const read = async () => {
    if (lacking.test('get  configmaps')) throw new Error('forbidden')
    return { version: hasRecords ? '1' : null }
  }
  const connections = { cluster: { isAllowed }, records: { read, lease: read } }
  return (await drainRightsRefusals(connections as never, 'ops', deadline())).map(sayFinding)
}

it.each([
  [
    'two verbs and an eviction',
    /(watch|patch) {2}nodes|eviction/,
    true,
    /: watch\/patch nodes, create pods\/eviction\. .*yaml$/,
  ],
  [
    'the creation of a missing record',
    /create {2}configmaps/,
    false,
    /create configmaps in ops\..*records\.yaml.*namespace$/,
  ],
  [
    'all rights to the records',
    /configmaps|leases/,
    true,
    /get\/update\/create configmaps in ops, get\/update\/create leases/,
  ],
])('one refusal names %s', async (_, lacking, hasRecords, words) => {
  expect(await refusalsWithout(lacking, hasRecords)).toEqual([expect.stringMatching(words)])
})

it('needs no right to create records that exist', async () => {
  expect(await refusalsWithout(/^create .*(configmaps|leases)/, true)).toEqual([])
})

it('does not refuse if the API server gives no answer on a right', async () => {
  expect(await refusalsWithout(/nodes/, true, null)).toEqual([])
})
