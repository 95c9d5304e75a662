import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { stringify } from 'yaml'
import type { KubernetesAccess } from '../../../src/core/model/spec.ts'
import { loadKubeConfig } from '../../../src/providers/kubernetes/kubeconfig/kubeconfig.ts'
import { portError } from '../../support/kubernetes/bed.ts'

const ENVIRONMENT = ['KUBECONFIG', 'HOME', 'KUBERNETES_SERVICE_HOST', 'KUBERNETES_SERVICE_PORT']
const saved = Object.fromEntries(ENVIRONMENT.map((name) => [name, process.env[name]]))

let folder: string

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'noderoll-kubeconfig-'))
  for (const name of ENVIRONMENT) delete process.env[name]
  process.env.HOME = folder
})

afterEach(async () => {
  for (const [name, value] of Object.entries(saved)) {
    if (value === undefined) delete process.env[name]
    else process.env[name] = value
  }
  await rm(folder, { recursive: true })
})

const TWO_CLUSTERS = {
  'current-context': 'eu',
  clusters: [
    { name: 'eu', cluster: { server: 'https://eu.example.org:6443' } },
    { name: 'us', cluster: { server: 'https://us.example.org:6443' } },
    { name: 'lax', cluster: { server: 'https://lax.example.org', 'insecure-skip-tls-verify': true } },
    { name: 'clear', cluster: { server: 'http://clear.example.org' } },
    { name: 'here', cluster: { server: 'http://127.0.0.1:8001' } },
    { name: 'odd', cluster: { server: 'eu.example.org' } },
    { name: 'open', cluster: { server: 'https://me:secret@eu.example.org' } },
  ],
  users: [{ name: 'me', user: { token: 'secret' } }],
  contexts: [
    ...['eu', 'us', 'lax', 'clear', 'here', 'odd', 'open'].map((name) => ({
      name,
      context: { cluster: name, user: 'me' },
    })),
    { name: 'nobody', context: { cluster: 'eu', user: 'gone' } },
    { name: 'nowhere', context: { cluster: 'gone', user: 'me' } },
  ],
}

const OMITTED = stringify({ ...TWO_CLUSTERS, users: [{ name: 'me', user: { 'client-key-data': 'DATA+OMITTED' } }] })

async function file(content: string): Promise<string> {
  const path = join(folder, 'file')
  await writeFile(path, content)
  return path
}

function accessTo(path: string | null, context: string | null = null): KubernetesAccess {
  return { kind: 'kubeconfig', path, context, endpoints: [], namespace: 'kube-system' }
}

describe('a kubeconfig', () => {
  it.each([
    ['the current context', null, 'https://eu.example.org:6443'],
    ['another context', 'us', 'https://us.example.org:6443'],
    ['plain HTTP to the same computer', 'here', 'http://127.0.0.1:8001'],
  ])('provides the API server address for %s', async (_, context, server) => {
    const config = loadKubeConfig(accessTo(await file(stringify(TWO_CLUSTERS)), context))

    expect(config.getCurrentCluster()).toMatchObject({ server })
  })

  it('is found through the environment variable KUBECONFIG', async () => {
    process.env.KUBECONFIG = await file(stringify(TWO_CLUSTERS))

    expect(loadKubeConfig(accessTo(null)).getCurrentCluster()).toMatchObject({ name: 'eu' })
  })

  it.each([
    ['no context with the requested name', 'asia', /has no context asia; correct kubernetes\.context$/],
    ['TLS verification turned off', 'lax', /cluster lax must not set insecure-skip-tls-verify/],
    ['plain HTTP to another computer', 'clear', /plain HTTP to clear\.example\.org would send the credentials/],
    ['an invalid server URL', 'odd', /"eu\.example\.org" is not a valid URL of an API server/],
    ['credentials in the server URL', 'open', /URL of eu\.example\.org must not contain credentials/],
    ['a context without an existing user', 'nobody', /context nobody has no user/],
    ['a context without an existing cluster', 'nowhere', /has no cluster gone, which its context nowhere names/],
  ])('is refused if it has %s, and the error contains no secret', async (_, context, message) => {
    const path = await file(stringify(TWO_CLUSTERS))

    const refused = refusal(() => loadKubeConfig(accessTo(path, context)))

    expect(refused).toEqual(portError('refused', message))
    expect(String(refused)).not.toMatch(/secret/)
  })

  it.each([
    ['missing', null, /cannot be read \(ENOENT\)$/],
    ['not valid YAML', 'users: [{ name: me, user: { token: "secret', /line 1: /],
    ['indented with a tab', 'users:\n- name: me\n  user:\n\ttoken: secret', /line 4: the line is indented with a tab/],
    ['indented wrongly', 'users:\n- name: me\n   user:\n    token: secret', /line 2: the indentation is wrong/],
    ['in a code fence', '```yaml\nusers: []\ntoken: secret\n```', /line 1: the line is a code fence/],
    ['of the wrong form', 'clusters: []\nusers:\n- user: secret', /file:3: users\.0\.user has the wrong type/],
    ['from kubectl config view', OMITTED, /has DATA\+OMITTED in place of a certificate.*--raw/],
    ['nested too deeply', `a: ${'['.repeat(2 ** 22)}`, /file:1: the file has more than 50 levels/],
    ['one long list', `a: [${'1,'.repeat(2 ** 22)}1]`, /file:1: the file has more than 100,000 values/],
    ['empty', '', /no current context/],
    ['a list instead of an object', '- secret', /file:1: the file has no fields/],
    ['an entry without a name', stringify({ clusters: [{ cluster: {} }] }), /no current context/],
  ])('is refused if it is %s, and the error contains no secret', async (_, content, message) => {
    const path = content === null ? join(folder, 'missing') : await file(content)

    const refused = refusal(() => loadKubeConfig(accessTo(path)))

    expect(refused).toEqual(portError('refused', message))
    expect(String(refused)).not.toMatch(/secret/)
  })

  it('is required in KUBECONFIG or in ~/.kube/config', () => {
    expect(refusal(() => loadKubeConfig(accessTo(null)))).toEqual(
      portError('refused', /set KUBECONFIG, or create ~\/\.kube\/config/),
    )
  })
})

describe('access from inside a cluster', () => {
  const inCluster: KubernetesAccess = { kind: 'inCluster', endpoints: [], namespace: 'kube-system' }

  it('uses the address in KUBERNETES_SERVICE_HOST, and verifies the certificate', () => {
    process.env.KUBERNETES_SERVICE_HOST = 'fd00::1'
    process.env.KUBERNETES_SERVICE_PORT = '443'

    const config = loadKubeConfig(inCluster)

    expect(config.getCurrentCluster()).toMatchObject({
      server: 'https://[fd00::1]:443',
      skipTLSVerify: false,
    })
  })

  it('is refused if noderoll does not run in a pod', () => {
    expect(refusal(() => loadKubeConfig(inCluster))).toEqual(portError('refused', /does not run in a pod/))
  })
})

function refusal(load: () => unknown): unknown {
  try {
    load()
  } catch (error) {
    return error
  }
  return 'it was not refused'
}
