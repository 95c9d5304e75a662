import { beforeAll, expect, it } from 'vitest'
import { onBoth } from './conformance.ts'

const MAPS = '/api/v1/NS/configmaps'
const LEASES = '/apis/coordination.k8s.io/v1/NS/leases'
const UID = '00000000-0000-0000-0000-000000000000'

/** One test: its title, the request, the expected status, and the expected fields of the response. */
type Row = readonly [string, [method: string, path: string, body?: object, contentType?: string], number, object]

const failure = (reason: string, message: RegExp | string, details?: object) => ({
  kind: 'Status',
  apiVersion: 'v1',
  status: 'Failure',
  reason,
  message: typeof message === 'string' ? message : expect.stringMatching(message),
  ...(details === undefined ? {} : { details }),
})

const cause = (reason: string, field: string) => expect.arrayContaining([expect.objectContaining({ reason, field })])

const REFUSED: readonly Row[] = [
  [
    'a read of an object that does not exist',
    ['GET', `${MAPS}/none`],
    404,
    failure('NotFound', 'configmaps "none" not found', { name: 'none', kind: 'configmaps' }),
  ],
  [
    'a read of an object that does not exist, in a named API group',
    ['GET', `${LEASES}/none`],
    404,
    failure('NotFound', 'leases.coordination.k8s.io "none" not found', {
      ...{ name: 'none', group: 'coordination.k8s.io', kind: 'leases' },
    }),
  ],
  [
    'a new object with the name of an existing one',
    ['POST', MAPS, { metadata: { name: 'taken' } }],
    409,
    failure('AlreadyExists', 'configmaps "taken" already exists', { name: 'taken', kind: 'configmaps' }),
  ],
  [
    'a new object without a name',
    ['POST', MAPS, { metadata: {} }],
    422,
    failure('Invalid', 'ConfigMap "" is invalid: metadata.name: Required value: name or generateName is required', {
      kind: 'ConfigMap',
      causes: cause('FieldValueRequired', 'metadata.name'),
    }),
  ],
  [
    'a new object with an invalid name',
    ['POST', MAPS, { metadata: { name: 'No_Name' } }],
    422,
    failure(
      'Invalid',
      /^ConfigMap "No_Name" is invalid: metadata.name: Invalid value: "No_Name": a lowercase RFC 1123/,
      {
        ...{ name: 'No_Name', kind: 'ConfigMap' },
        causes: cause('FieldValueInvalid', 'metadata.name'),
      },
    ),
  ],
  [
    'a label with an invalid value',
    ['POST', MAPS, { metadata: { name: 'fine', labels: { app: 'two words' } } }],
    422,
    failure('Invalid', /^ConfigMap "fine" is invalid: .*Invalid value: "two words"/, {
      ...{ name: 'fine', kind: 'ConfigMap' },
      causes: cause('FieldValueInvalid', 'metadata.labels'),
    }),
  ],
  [
    'a label value that is a number',
    ['POST', MAPS, { metadata: { name: 'fine', labels: { app: 1 } } }],
    400,
    failure('BadRequest', /cannot unmarshal number/),
  ],
  [
    'a new object with a resourceVersion',
    ['POST', MAPS, { metadata: { name: 'fine', resourceVersion: '7' } }],
    500,
    { message: 'resourceVersion should not be set on objects to be created' },
  ],
  [
    'a kind that does not match the path',
    ['POST', MAPS, { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'fine' } }],
    400,
    failure('BadRequest', /^Pod in version "v1" cannot be handled as a ConfigMap/),
  ],
  ['a new object without a body', ['POST', MAPS], 400, failure('BadRequest', /must be of type ConfigMap/)],
  [
    'a data value that is a number',
    ['POST', MAPS, { metadata: { name: 'fine' }, data: { a: 1 } }],
    400,
    failure('BadRequest', /^ConfigMap in version "v1" cannot be handled as a ConfigMap: .*cannot unmarshal number/),
  ],
  [
    'a namespace that does not match the path',
    ['POST', MAPS, { metadata: { name: 'fine', namespace: 'kube-system' } }],
    400,
    failure('BadRequest', 'the namespace of the provided object does not match the namespace sent on the request'),
  ],
  [
    'a new object in a namespace that does not exist',
    ['POST', '/api/v1/namespaces/nowhere/configmaps', { metadata: { name: 'fine' } }],
    404,
    failure('NotFound', 'namespaces "nowhere" not found', { name: 'nowhere', kind: 'namespaces' }),
  ],
  [
    'an update of an object that does not exist',
    ['PUT', `${MAPS}/none`, { metadata: { name: 'none' } }],
    404,
    failure('NotFound', 'configmaps "none" not found'),
  ],
  [
    'an update with an outdated resourceVersion',
    ['PUT', `${MAPS}/taken`, { metadata: { name: 'taken', resourceVersion: '1' } }],
    409,
    failure(
      'Conflict',
      'Operation cannot be fulfilled on configmaps "taken": the object has been modified; please apply your changes to the latest version and try again',
      { name: 'taken', kind: 'configmaps' },
    ),
  ],
  [
    'an update with another UID',
    ['PUT', `${MAPS}/taken`, { metadata: { name: 'taken', uid: UID } }],
    409,
    failure('Conflict', /Precondition failed: UID in precondition/, { name: 'taken', kind: 'configmaps' }),
  ],
  [
    'an update with a name that does not match the path',
    ['PUT', `${MAPS}/taken`, { metadata: { name: 'other' } }],
    400,
    failure('BadRequest', 'the name of the object (other) does not match the name on the URL (taken)'),
  ],
  ['an update without a name', ['PUT', `${MAPS}/taken`, {}], 400, failure('BadRequest', /name must be provided/)],
  [
    'an update without a resourceVersion, for a kind that requires one',
    ['PUT', `${LEASES}/taken`, { metadata: { name: 'taken' } }],
    422,
    failure('Invalid', /leases.coordination.k8s.io "taken" is invalid: .*must be specified for an update/, {
      ...{ name: 'taken', group: 'coordination.k8s.io', kind: 'leases' },
      causes: cause('FieldValueInvalid', 'metadata.resourceVersion'),
    }),
  ],
  [
    'an update with a UID of an object that does not exist, for a kind that an update can create',
    ['PUT', `${LEASES}/none`, { metadata: { name: 'none', uid: UID, resourceVersion: '1' } }],
    409,
    failure('Conflict', /Precondition failed: UID in precondition/),
  ],
  [
    'a content type that is not JSON',
    ['POST', MAPS, { metadata: { name: 'fine' } }, 'text/plain'],
    415,
    failure('UnsupportedMediaType', /./),
  ],
  [
    'a deletion of an object that does not exist',
    ['DELETE', `${MAPS}/none`],
    404,
    failure('NotFound', 'configmaps "none" not found'),
  ],
  [
    'a deletion with another UID as precondition',
    ['DELETE', `${MAPS}/taken`, { preconditions: { uid: UID } }],
    409,
    failure('Conflict', /^Operation cannot be fulfilled on ConfigMap "taken": the UID in the precondition/, {
      ...{ name: 'taken', kind: 'ConfigMap' },
    }),
  ],
  [
    'a deletion with an outdated resourceVersion as precondition',
    ['DELETE', `${MAPS}/taken`, { preconditions: { resourceVersion: '1' } }],
    409,
    failure('Conflict', /the ResourceVersion in the precondition \(1\) does not match/),
  ],
  [
    'a deletion of a system namespace',
    ['DELETE', '/api/v1/namespaces/kube-system'],
    403,
    failure('Forbidden', 'namespaces "kube-system" is forbidden: this namespace may not be deleted'),
  ],
  [
    'a POST request to an existing object',
    ['POST', `${MAPS}/taken`, { metadata: { name: 'taken' } }],
    405,
    failure('MethodNotAllowed', 'the server does not allow this method on the requested resource'),
  ],
  ['a deletion of the pods in all namespaces', ['DELETE', '/api/v1/pods'], 405, failure('MethodNotAllowed', /./)],
  [
    'a kind that does not exist',
    ['GET', '/api/v1/nothings'],
    404,
    failure('NotFound', 'the server could not find the requested resource', {}),
  ],
  ['a subresource that does not exist', ['GET', `${MAPS}/taken/part`], 404, failure('NotFound', /could not find/)],
  [
    'a Lease with a time that has no microseconds',
    ['POST', LEASES, { metadata: { name: 'fine' }, spec: { renewTime: '2026-01-02T03:04:05Z' } }],
    400,
    failure('BadRequest', /^Lease in version "v1" cannot be handled as a Lease: parsing time/),
  ],
]

onBoth('invalid requests', (cluster) => {
  beforeAll(async () => {
    await cluster().ok('POST', MAPS, { metadata: { name: 'taken' }, data: { a: 'b' } })
    await cluster().ok('POST', LEASES, { metadata: { name: 'taken' } })
  })

  it.each(REFUSED)('are refused: %s', async (_, [method, path, body, contentType], status, expected) => {
    const answer = await cluster().call(method, path, body, contentType)

    expect(answer).toMatchObject({ status, body: { ...expected, code: status } })
  })

  it.each(['/apis/nothing.example/v1/things', '/nothing'])(
    'are answered with 404 for the unknown path %s',
    async (path) => {
      expect(await cluster().call('GET', path)).toMatchObject({ status: 404, text: '404 page not found\n' })
    },
  )
})
