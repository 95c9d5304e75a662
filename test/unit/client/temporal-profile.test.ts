import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { loadClientConnectConfig } from '@temporalio/envconfig'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { connectionOptionsOf, readProfile } from '../../../src/client/temporal-profile.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'

const TOML = `
[profile.default]
address = "file:7233"
namespace = "file"
[profile.cloud]
api_key = "file key"
grpc_meta = { team = "a", X_Long_Name = "b" }
[profile.mutual.tls]
client_cert_data = "cert"
client_key_data = "key"
server_name = "file"
[profile.bare.tls]
[profile.plain.tls]
disabled = true
`

function orRefused(read: () => unknown): unknown {
  try {
    return read() ?? 'refused'
  } catch {
    return 'refused'
  }
}

it("connects as Temporal's own package does, for each mix of file and variables", async () => {
  const HOME = await folderWith({ '.config/temporalio/temporal.toml': TOML, pem: 'pem', empty: '', broken: '[' })
  const choices = Object.entries({
    XDG_CONFIG_HOME: [HOME, join(HOME, '.config'), 'relative'],
    TEMPORAL_CONFIG_FILE: ['empty', 'broken', '.config/temporalio/temporal.toml'].map((name) => join(HOME, name)),
    TEMPORAL_PROFILE: ['cloud', 'mutual', 'bare', 'plain', 'missing'],
    TEMPORAL_ADDRESS: ['variable:7233'],
    TEMPORAL_NAMESPACE: ['variable'],
    TEMPORAL_API_KEY: ['key'],
    TEMPORAL_TLS: ['1', 'true', '0', 'false'],
    TEMPORAL_TLS_SERVER_NAME: ['variable'],
    TEMPORAL_TLS_DISABLE_HOST_VERIFICATION: ['false'],
    TEMPORAL_TLS_CLIENT_CERT_PATH: [join(HOME, 'pem')],
    TEMPORAL_TLS_CLIENT_KEY_DATA: ['other key'],
    TEMPORAL_TLS_SERVER_CA_CERT_PATH: [join(HOME, 'pem'), join(HOME, 'missing')],
    TEMPORAL_GRPC_META_TEAM: ['', 'c'],
    TEMPORAL_GRPC_META_X_MY_OWN_NAME: ['d'],
  }).flatMap(([name, values]) => values.map((value) => [name, value]))

  const property = fc.property(fc.shuffledSubarray(choices, { maxLength: 6 }), (chosen) => {
    const env = { HOME, ...Object.fromEntries(chosen) }
    const own = orRefused(() => {
      const profile = readProfile(env)
      return profile && { namespace: profile.namespace, connectionOptions: connectionOptionsOf(profile) }
    })
    expect(own).toEqual(orRefused(() => loadClientConnectConfig({ overrideEnvVars: env })))
  })
  await fc.assert(property, { numRuns: 1_000 })
})

it("installs only one version of Temporal's packages", () => {
  const { packages } = JSON.parse(readFileSync(new URL('../../../package-lock.json', import.meta.url), 'utf8'))
  const installed = Object.keys(packages).filter((path) => /@temporalio\/[^/]+$/.test(path) && !packages[path].dev)

  expect(new Set(installed.map((path) => packages[path].version)).size).toBe(1)
})
