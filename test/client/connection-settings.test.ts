import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type ConnectionOptions, connectionSettings } from '../../src/client/connection-settings.ts'

const YAML = `
env:
  default: { namespace: of-default }
  local: { address: "yaml:1", namespace: of-yaml, task-queue: of-yaml }
  secure: { address: "yaml:1", tls: true, tls-server-name: temporal.example.com }
  coded: { codec-endpoint: "https://codec.example" }
  secret: { address: "yaml:1", api-key: sesame }
`
const TOML = `
[profile.default]
address = "toml:1"
namespace = "of-toml"
[profile.keyed]
api_key = "sesame"
[profile.coded]
codec = { endpoint = "https://codec.example" }
[profile.half]
tls = { client_cert_data = "x" }
`

describe('reading the settings of the connection to Temporal', () => {
  let folder: string
  let withoutYaml: string
  let toml: string

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'noderoll-settings-'))
    withoutYaml = join(folder, 'empty')
    toml = join(folder, 'temporal.toml')
    await mkdir(withoutYaml)
    await writeFile(join(folder, 'temporal.yaml'), YAML)
    await writeFile(toml, TOML)
    await writeFile(join(folder, 'flat.yaml'), 'address: yaml:1\n')
    await writeFile(join(folder, 'empty.toml'), '')
    await writeFile(join(folder, 'broken.yaml'), 'env: [\n')
  })
  afterAll(() => rm(folder, { recursive: true, force: true }))

  const settings = (options: ConnectionOptions, env: Record<string, string>, where = folder) =>
    connectionSettings({ options, env: { HOME: where, ...env }, folder: where })

  function described(options: ConnectionOptions, env: Record<string, string> = {}, where = folder) {
    const checked = settings(options, env, where)
    if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
    return Object.fromEntries(checked.value.described.map(({ name, value, from }) => [name, `${value} (${from})`]))
  }

  it.each([
    {
      name: 'the default values, if nothing is set',
      where: 'nowhere',
      options: {},
      env: {},
      expected: ['127.0.0.1:7233 (default)', 'default (default)', 'noderoll (default)'],
    },
    {
      name: 'the environment `default` in temporal.yaml, if this file is in the current folder',
      options: {},
      env: {},
      expected: ['127.0.0.1:7233 (default)', 'of-default (environment default of temporal.yaml)', 'noderoll (default)'],
    },
    {
      name: 'the environment that the command line selects',
      options: { env: 'local' },
      env: {},
      expected: [
        'yaml:1 (environment local of temporal.yaml)',
        'of-yaml (environment local of temporal.yaml)',
        'of-yaml (environment local of temporal.yaml)',
      ],
    },
    {
      name: 'the environment that TEMPORAL_ENV selects',
      options: {},
      env: { TEMPORAL_ENV: 'secure' },
      expected: ['yaml:1 (environment secure of temporal.yaml)', 'default (default)', 'noderoll (default)'],
    },
    {
      name: 'a TOML profile, before the environment',
      options: { env: 'local' },
      env: { TEMPORAL_CONFIG_FILE: 'TOML' },
      expected: [
        'toml:1 (profile default of TOML)',
        'of-toml (profile default of TOML)',
        'of-yaml (environment local of temporal.yaml)',
      ],
    },
    {
      name: 'an environment variable, before the profile',
      options: { env: 'local' },
      env: {
        TEMPORAL_CONFIG_FILE: 'TOML',
        TEMPORAL_ADDRESS: 'variable:1',
        NODEROLL_TASK_QUEUE: 'of-variable',
      },
      expected: [
        'variable:1 (TEMPORAL_ADDRESS)',
        'of-toml (profile default of TOML)',
        'of-variable (NODEROLL_TASK_QUEUE)',
      ],
    },
    {
      name: 'a command-line option, before everything else',
      options: { env: 'local', address: 'typed:1', namespace: 'typed', taskQueue: 'typed' },
      env: {
        TEMPORAL_CONFIG_FILE: 'TOML',
        TEMPORAL_ADDRESS: 'variable:1',
        TEMPORAL_NAMESPACE: 'variable',
        NODEROLL_TASK_QUEUE: 'variable',
      },
      expected: ['typed:1 (command line)', 'typed (command line)', 'typed (command line)'],
    },
    {
      name: 'the next source, if an environment variable is empty',
      options: { env: 'local' },
      env: {
        TEMPORAL_ADDRESS: '',
        TEMPORAL_NAMESPACE: '',
        TEMPORAL_CONFIG_FILE: '',
        NODEROLL_TASK_QUEUE: '',
      },
      expected: [
        'yaml:1 (environment local of temporal.yaml)',
        'of-yaml (environment local of temporal.yaml)',
        'of-yaml (environment local of temporal.yaml)',
      ],
    },
  ])('takes each value from the right source: $name', ({ options, env, expected, where }) => {
    const given = Object.fromEntries(
      Object.entries(env).map(([name, value]) => [name, value === 'TOML' ? toml : value]),
    )

    const found = described(options, given, where === 'nowhere' ? withoutYaml : folder)

    expect([found.address, found.namespace, found['task queue']]).toEqual(
      expected.map((one) => one.replace('TOML', toml)),
    )
  })

  it('adds a note if a variable overrides a value of the selected environment', () => {
    const checked = settings({ env: 'local' }, { TEMPORAL_ADDRESS: 'variable:1', TEMPORAL_NAMESPACE: 'of-yaml' })

    expect(checked.ok && checked.value.notes).toEqual([
      'using address variable:1 (TEMPORAL_ADDRESS), not yaml:1 (environment local of temporal.yaml)',
    ])
  })

  it('lets TEMPORAL_TLS override the TLS setting of temporal.yaml', () => {
    expect(described({ env: 'secure' }).TLS).toBe(
      'on, server name temporal.example.com (environment secure of temporal.yaml)',
    )
    expect(described({ env: 'secure' }, { TEMPORAL_TLS: 'false' }).TLS).toMatch(/^off \(TEMPORAL_TLS\*/)
    expect(described({ env: 'local' }, { TEMPORAL_TLS: '1' }).TLS).toBe('on (TEMPORAL_TLS*)')
  })

  it.each([
    ['on', ['1', 't', 'T', 'true', 'True', 'TRUE', "'true'"]],
    ['off', ['0', 'f', 'F', 'false', 'False', 'FALSE', "'0'"]],
    ['refused', ['yes', 'no', 'on', '2', '""', "'true '"]],
  ])('reads boolean values for tls in temporal.yaml, and refuses other values: %s', async (expected, words) => {
    for (const word of words) {
      const envFile = join(folder, 'words.yaml')
      await writeFile(envFile, `env:\n  local: { tls: ${word} }\n`)

      const checked = settings({ env: 'local', envFile }, {})

      const tls = checked.ok ? checked.value.described.find(({ name }) => name === 'TLS')?.value : 'refused'
      expect(tls, word).toBe(expected)
      if (checked.ok) continue
      expect(checked.problems).toEqual([
        {
          where: `tls in environment local of ${envFile}`,
          what: expect.stringMatching(/ is not a valid value$/),
          fix: 'write true or false',
        },
      ])
    }
  })

  it('warns if the API key is sent to another machine without TLS', () => {
    const notes = (address: string, env: Record<string, string>) => {
      const checked = settings({ address }, env)
      return checked.ok ? checked.value.notes : checked.problems
    }
    const key = { TEMPORAL_API_KEY: 'sesame' }

    expect(notes('temporal.example.com:7233', { ...key, TEMPORAL_TLS: 'false' })).toEqual([
      'the API key is sent to temporal.example.com:7233 without encryption, because TLS is off (TEMPORAL_TLS*)',
    ])
    for (const own of ['127.0.0.1:7233', 'localhost:7233', '[::1]:7233']) {
      expect(notes(own, { ...key, TEMPORAL_TLS: 'false' }), own).toEqual([])
    }
    expect(notes('temporal.example.com:7233', key)).toEqual([])
    expect(notes('temporal.example.com:7233', { TEMPORAL_TLS: 'false' })).toEqual([])
  })

  it('turns TLS on if an API key is set, and never shows the key', () => {
    const checked = settings({}, { TEMPORAL_API_KEY: 'sesame', TEMPORAL_GRPC_META_TENANT: 'sesame' })
    if (!checked.ok) throw new Error('unexpected')

    expect(checked.value.connectionOptions).toMatchObject({
      apiKey: 'sesame',
      tls: true,
      metadata: { tenant: 'sesame' },
    })
    expect(JSON.stringify([checked.value.described, checked.value.notes])).not.toContain('sesame')
    expect(described({}, { TEMPORAL_API_KEY: 'sesame' })).toMatchObject({
      TLS: 'on (TEMPORAL_API_KEY)',
      'API key': '(secret) (TEMPORAL_API_KEY)',
    })
    expect(described({}, { TEMPORAL_CONFIG_FILE: toml, TEMPORAL_PROFILE: 'keyed' })['API key']).toBe(
      `(secret) (profile keyed of ${toml})`,
    )
  })

  it('warns that a payload codec has no effect, wherever it is set', () => {
    const warned = { value: { notes: [expect.stringMatching(/payload codec .* unencrypted/)] } }

    expect(settings({}, { TEMPORAL_CODEC_ENDPOINT: 'https://codec.example' })).toMatchObject(warned)
    expect(settings({}, { TEMPORAL_CONFIG_FILE: toml, TEMPORAL_PROFILE: 'coded' })).toMatchObject(warned)
    expect(settings({ env: 'coded' }, {})).toMatchObject(warned)
  })

  it.each([
    ['a missing key file', {}, { NODEROLL_TEMPORAL_API_KEY_FILE: '/nowhere' }, /KEY_FILE: the file cannot be read/],
    ['an empty key file', {}, { NODEROLL_TEMPORAL_API_KEY_FILE: '/dev/null' }, /contains no API key/],
    ['an environment that does not exist', { env: 'nope' }, {}, /has no environment nope; use one of default, local/],
    ['a file that does not exist', { envFile: '/nowhere.yaml' }, {}, /nowhere\.yaml: does not exist/],
    [
      'an environment file with a wrong structure',
      { envFile: 'flat.yaml' },
      {},
      /is not a valid environment file of the Temporal CLI/,
    ],
    ['an environment file that is not valid YAML', { envFile: 'broken.yaml' }, {}, /broken\.yaml is not valid YAML/],
    ['an API key in the environment file', { env: 'secret' }, {}, /api-key in environment secret .*TEMPORAL_API_KEY/],
    [
      'TEMPORAL_TLS=TRUE, which the Temporal library would read as false',
      {},
      { TEMPORAL_TLS: 'TRUE' },
      /TEMPORAL_TLS: TRUE is not a valid value/,
    ],
    [
      'a TOML file that does not exist',
      {},
      { TEMPORAL_CONFIG_FILE: '/nowhere' },
      /TEMPORAL_CONFIG_FILE: \/nowhere does not exist/,
    ],
    ['a TOML file without a profile', {}, { TEMPORAL_CONFIG_FILE: 'empty.toml' }, /has no profile/],
    ['a profile that does not exist', {}, { TEMPORAL_PROFILE: 'nope' }, /nope/],
    [
      'a client certificate without a key',
      {},
      { TEMPORAL_CONFIG_FILE: 'temporal.toml', TEMPORAL_PROFILE: 'half' },
      /client certificate, but no client key/,
    ],
    ['a certificate that does not exist', {}, { TEMPORAL_TLS_SERVER_CA_CERT_PATH: '/nowhere.crt' }, /nowhere\.crt/],
    ['an address with a scheme', { address: 'https://temporal:7233' }, {}, /write host:port/],
  ])('refuses %s', (_, options, env, expected) => {
    const inFolder = (value: string) => (value.match(/^[\w.]+\.(yaml|toml)$/) ? join(folder, value) : value)
    const checked = settings(
      Object.fromEntries(Object.entries(options).map(([name, value]) => [name, inFolder(value)])),
      Object.fromEntries(Object.entries(env).map(([name, value]) => [name, inFolder(value)])),
    )

    const said = checked.ok ? '' : checked.problems.map((one) => `${one.where}: ${one.what}; ${one.fix}`).join('\n')
    expect(said).toMatch(expected)
    expect(said).not.toContain('sesame')
  })

  it('reports all mistakes at once', () => {
    const checked = settings({ env: 'nope' }, { TEMPORAL_TLS: 'yes', TEMPORAL_CONFIG_FILE: '/nowhere' })

    expect(checked.ok ? [] : checked.problems).toHaveLength(3)
  })
})
