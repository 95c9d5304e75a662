import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type WorkerSources, workerConfig } from '../../src/worker/config.ts'
import { programWithoutActions } from '../cli/program.ts'

const FOLDER = '/nonexistent'

function config(env: Record<string, string>, options: WorkerSources['options'] = {}) {
  return workerConfig({ options, env, folder: FOLDER })
}

describe('the settings of a worker', () => {
  it('all have defaults', () => {
    expect(config({})).toMatchObject({
      ok: true,
      value: {
        connection: { address: { value: '127.0.0.1:7233' }, taskQueue: { value: 'noderoll' } },
        logLevel: 'INFO',
        healthPort: null,
        metricsAddress: null,
        workflowBundle: null,
        activitiesPerSecond: null,
      },
    })
  })

  it.each([
    [{}, {}, 100],
    [{ NODEROLL_ACTIVITY_SLOTS: '20' }, {}, 20],
    [{ NODEROLL_ACTIVITY_SLOTS: '20' }, { activitySlots: '5000' }, 5000],
  ])('take the activity slots from %j and %j', (env, options, activitySlots) => {
    expect(config(env, options)).toMatchObject({ ok: true, value: { activitySlots } })
  })

  it.each(['0', '-1', '2.5', '1e3', '5001', 'many', ''])('refuse --activity-slots "%s"', async (typed) => {
    const { commands } = await programWithoutActions().parseAsync(['worker', `--activity-slots=${typed}`], {
      from: 'user',
    })

    expect(config({}, commands.find((command) => command.name() === 'worker')?.opts())).toMatchObject({
      problems: [{ where: '--activity-slots', fix: 'write a whole number from 1 to 5000' }],
    })
  })

  it('are read from environment variables, and empty variables count as unset', () => {
    expect(
      config({
        NODEROLL_LOG_LEVEL: 'debug',
        NODEROLL_HEALTH_PORT: '8080',
        NODEROLL_METRICS_ADDRESS: '[::]:9464',
        NODEROLL_WORKFLOW_BUNDLE: '',
      }),
    ).toMatchObject({
      ok: true,
      value: { logLevel: 'DEBUG', healthPort: 8080, metricsAddress: '[::]:9464', workflowBundle: null },
    })
  })

  it('prefer the command line to the environment variable for activities per second', () => {
    const env = { NODEROLL_ACTIVITIES_PER_SECOND: '20' }

    expect(config(env)).toMatchObject({ ok: true, value: { activitiesPerSecond: 20 } })
    expect(config(env, { activitiesPerSecond: '2.5' })).toMatchObject({
      ok: true,
      value: {
        activitiesPerSecond: 2.5,
        described: expect.arrayContaining([{ name: 'activities per second', value: '2.5', from: 'command line' }]),
      },
    })
  })

  it.each(['0', '0.5', '-1', 'many', '1e3', ''])('refuse the value %j for activities per second', (given) => {
    expect(config({}, { activitiesPerSecond: given })).toMatchObject({
      ok: false,
      problems: [{ where: '--activities-per-second', fix: 'write a number of at least 1' }],
    })
  })

  it('CKS-24 contain the worker pod if all its variables are set, and name a missing variable', () => {
    const all = {
      NODEROLL_NODE_NAME: 'w-1',
      NODEROLL_POD_NAMESPACE: 'noderoll',
      NODEROLL_POD_NAME: 'worker-0',
    }

    expect(config({})).toMatchObject({ ok: true, value: { place: null } })
    expect(config(all)).toMatchObject({
      ok: true,
      value: { place: { node: 'w-1', namespace: 'noderoll', pod: 'worker-0' } },
    })
    expect(config({ ...all, NODEROLL_POD_NAME: '' })).toMatchObject({
      ok: false,
      problems: [
        { where: 'NODEROLL_POD_NAME', fix: "set this variable to the pod's metadata.name with the downward API" },
      ],
    })
  })

  it('show the Azure endpoint and request rate with the source of each value', () => {
    const env = { NODEROLL_AZURE_REQUESTS_PER_SECOND: '2.5' }

    expect(config(env)).toMatchObject({
      ok: true,
      value: {
        described: expect.arrayContaining([
          { name: 'Azure endpoint', value: 'https://management.azure.com', from: 'default' },
          {
            name: 'Azure requests per second',
            value: '2.5',
            from: 'NODEROLL_AZURE_REQUESTS_PER_SECOND',
          },
        ]),
      },
    })
  })

  describe('in the access file', () => {
    let folder: string
    beforeAll(async () => {
      folder = await mkdtemp(join(tmpdir(), 'noderoll-access-'))
    })
    afterAll(() => rm(folder, { recursive: true }))

    async function access(text: string) {
      const path = join(folder, 'access.yaml')
      await writeFile(path, text)
      return config({ NODEROLL_ACCESS_FILE: path })
    }

    it('list what a spec may name, and each part is optional', async () => {
      const listed = {
        kubeconfigs: ['/etc/noderoll/prod.yaml'],
        endpoints: ['https://10.0.0.5:6443', 'https://gateway.example/k8s/c-1'],
        etcd: ['https://10.0.0.5:*'],
        files: ['/etc/noderoll/pki'],
        azureSubscriptions: [],
        urls: ['http://127.0.0.1:8080'],
      }

      expect(config({})).toMatchObject({ ok: true, value: { access: {} } })
      expect(await access('')).toMatchObject({ ok: true, value: { access: {} } })
      expect(await access('etcd: [https://10.0.0.5:2379]')).toMatchObject({
        ok: true,
        value: { access: { etcd: ['https://10.0.0.5:2379'] } },
      })
      expect(await access(JSON.stringify(listed))).toMatchObject({ ok: true, value: { access: listed } })
    })

    it('are checked when the worker starts, and all errors are reported together', async () => {
      const checked = await access(`
kubeconfigs: [prod.yaml]
endpoints: [http://10.0.0.5, https://me@10.0.0.5]
etcd: [https://10.0.0.5:2379/v3]
files: etc
azureSubscriptions: [prod]
url: []
`)

      expect(checked.ok ? [] : checked.problems.map(({ where }) => where)).toEqual([
        'NODEROLL_ACCESS_FILE kubeconfigs.0',
        'NODEROLL_ACCESS_FILE endpoints.0',
        'NODEROLL_ACCESS_FILE endpoints.1',
        'NODEROLL_ACCESS_FILE etcd.0',
        'NODEROLL_ACCESS_FILE files.0',
        'NODEROLL_ACCESS_FILE azureSubscriptions.0',
        'NODEROLL_ACCESS_FILE url',
      ])
    })

    it.each([
      ['that is missing', '/nonexistent/access.yaml', /does not exist/],
      ['that is a device', '/dev/zero', /is not a regular file/],
    ])('prevent the start of the worker with a file %s', (_, path, what) => {
      expect(config({ NODEROLL_ACCESS_FILE: path })).toMatchObject({
        ok: false,
        problems: [{ where: 'NODEROLL_ACCESS_FILE', what: expect.stringMatching(what) }],
      })
    })
  })

  it('are checked together with the connection settings, and all errors are reported together', () => {
    const checked = config({
      TEMPORAL_TLS: 'TRUE',
      NODEROLL_LOG_LEVEL: 'loud',
      NODEROLL_HEALTH_PORT: '99999',
      NODEROLL_METRICS_ADDRESS: 'localhost:9464',
      NODEROLL_WORKFLOW_BUNDLE: '/nonexistent/workflows.js',
      NODEROLL_ACTIVITIES_PER_SECOND: '0',
      NODEROLL_AZURE_ENDPOINT: 'http://management.azure.com',
      NODEROLL_AZURE_SCOPE: 'https://management.azure.com',
      NODEROLL_AZURE_CA_FILE: '/nonexistent/ca.pem',
      NODEROLL_AZURE_REQUESTS_PER_SECOND: '2,5',
    })

    expect(checked.ok ? [] : checked.problems.map((problem) => problem.where)).toEqual([
      'TEMPORAL_TLS',
      'NODEROLL_LOG_LEVEL',
      'NODEROLL_HEALTH_PORT',
      'NODEROLL_METRICS_ADDRESS',
      'NODEROLL_WORKFLOW_BUNDLE',
      'NODEROLL_ACTIVITIES_PER_SECOND',
      'NODEROLL_AZURE_ENDPOINT',
      'NODEROLL_AZURE_SCOPE',
      'NODEROLL_AZURE_CA_FILE',
      'NODEROLL_AZURE_REQUESTS_PER_SECOND',
    ])
  })
})
