import { randomUUID } from 'node:crypto'
import { Client, Connection } from '@temporalio/client'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { CommandBed, type Ended } from '../support/rollout/command.ts'
import { compiled } from '../support/run/compiled.ts'
import { realTemporal } from '../support/run/parts.ts'
import { freePort } from '../support/run/ports.ts'
import { stubSpec } from '../support/temporal/stub-worker.ts'

describe('noderoll, with invalid input or without Temporal', () => {
  let temporal: Awaited<ReturnType<typeof realTemporal>>
  let bed: CommandBed
  let spec: string

  beforeAll(async () => {
    temporal = await realTemporal()
    bed = await CommandBed.open({
      TEMPORAL_ADDRESS: temporal.address,
      TEMPORAL_NAMESPACE: temporal.namespace,
    })
    spec = await bed.file('spec.json', stubSpec('prod'))
  })
  afterAll(() => bed.close())

  /** Expects an empty stdout and one line on stderr, without a stack trace. */
  const oneLine = (code: number, line: RegExp) => ({
    code,
    stdout: '',
    stderr: expect.stringMatching(line),
    lines: 1,
  })
  const looked = (ended: Ended) => ({
    ...ended,
    lines: ended.stderr
      .replace(/^noderoll: reading cluster .*/, '')
      .replace(/\n {2}(noderoll|temporal) .*/, '')
      .trim()
      .split('\n').length,
  })

  it('lists all mistakes of a spec, and starts no rollout', async () => {
    const cluster = `c-${randomUUID().slice(0, 8)}`
    const wrong = await bed.file(
      'wrong.yaml',
      `
cluster: ${cluster}
kubernetes: { context: prod, inCluster: true }
machines: { provider: simulated }
pools:
  worker: { select: { labels: { kind: plain } }, maxUnavailable: 101%, rootDiskGiB: large }
  gpu: { type: worker, select: { labels: { kind: gpu } }, offering: huge, typ: worker }
rolout: true
batchTimeout: 1 fortnight
`,
    )

    const { code, stdout, stderr } = await bed.run(['start', '--file', wrong, '--watch'])

    expect({ code, stdout }).toEqual({ code: 2, stdout: '' })
    const [head, ...mistakes] = stderr.trim().split('\n')
    expect(head).toBe('noderoll: nothing was changed, because the spec has 6 mistakes:')
    expect(mistakes.map((line) => line.trim().split(':')[0]).sort()).toEqual([
      'batchTimeout',
      'kubernetes',
      'pools.gpu.typ',
      'pools.worker.maxUnavailable',
      'pools.worker.rootDiskGiB',
      'rolout',
    ])
    const connection = await Connection.connect({ address: temporal.address })
    const { workflow } = new Client({ connection, namespace: temporal.namespace })
    await expect(workflow.getHandle(`cluster-rollout/${cluster}`).describe()).rejects.toThrow('not found')
    await connection.close()
  })

  it('lists all mistakes of a spec even if Temporal is unreachable', async () => {
    const wrong = await bed.file('two-mistakes.yaml', 'cluster: prod\nkubernetes: {}\nmachines: {}\n')
    const away = { TEMPORAL_ADDRESS: `127.0.0.1:${await freePort()}` }

    for (const command of ['start', 'plan', 'status', 'release']) {
      const { code, stderr } = await bed.run([command, '--file', wrong], away)
      expect({ code, stderr }).toEqual({
        code: 2,
        stderr: expect.stringMatching(
          /^noderoll: nothing was changed, because the spec has 2 mistakes:\n {2}kubernetes/,
        ),
      })
    }
  })

  it('exits with 4 and prints the address if Temporal is unreachable', async () => {
    const nowhere = `127.0.0.1:${await freePort()}`

    const ended = await bed.run(['progress', 'prod', '--address', nowhere])

    expect(ended).toEqual({
      code: 4,
      stdout: '',
      stderr: `noderoll: could not reach Temporal at ${nowhere} (command line): connection refused; start Temporal, or correct the address\n`,
    })
  })

  it.each([
    ['a namespace that does not exist', ['progress', 'prod', '--namespace', 'nope'], 4, /no namespace nope/],
    ['a rollout that does not exist', ['watch', 'nope'], 6, /there is no rollout of nope/],
    ['no worker on the task queue', ['plan', '-f', 'spec.json', '--task-queue', 'none'], 4, /noderoll worker/],
    [
      'a file that does not exist',
      ['start', '-f', 'nope.yaml'],
      2,
      /could not read nope\.yaml: the file does not exist; correct the path/,
    ],
    [
      'a folder instead of a file',
      ['start', '-f', '.'],
      2,
      /could not read \.: the path is a folder; write the path of a file/,
    ],
    ['a file that is not valid JSON', ['start', '-f', 'broken.json'], 2, /broken\.json is not valid JSON/],
    ['a file that is not valid YAML', ['start', '-f', 'broken.yaml'], 2, /broken\.yaml is not valid YAML or JSON/],
    [
      'an empty spec',
      ['start', '-f', 'empty.yaml'],
      2,
      /nothing was changed, because the spec has 1 mistake: spec: must be an object, not null/,
    ],
    [
      'a Temporal environment that does not exist',
      ['progress', 'prod', '--env', 'nope'],
      2,
      /temporal\.yaml: does not exist/,
    ],
    ['a missing spec', ['start'], 2, /there is no rollout\.yaml in this folder; .* run:\n {2}noderoll init/],
    ['an unknown command', ['strat'], 2, /unknown command 'strat'; did you mean start\?/],
    ['an unknown option', ['watch', 'x', '--outptu', 'json'], 2, /unknown option '--outptu'; did you mean --output\?/],
    ['neither a spec nor a cluster', ['plan'], 2, /name a cluster or a spec/],
    ['--pool without a spec', ['plan', 'prod', '--pool', 'worker'], 2, /--pool needs a spec/],
    ['an unknown output format', ['progress', 'prod', '-o', 'xml'], 2, /Allowed choices are text, json, yaml/],
    [
      'a value for maxUnavailable that is not a number',
      ['set-max-unavailable', 'prod', 'many'],
      2,
      /an integer of at least 1, or a percentage/,
    ],
  ])('reports this problem in one line on stderr: %s', async (_, args, code, sentence) => {
    await bed.file('broken.json', '{"cluster":')
    await bed.file('broken.yaml', 'cluster: [')
    await bed.file('empty.yaml', '')

    expect(looked(await bed.run(args))).toEqual(oneLine(code, sentence))
  })

  it('progress exits with 4 if no worker polls the task queue of the rollout', async () => {
    const taskQueue = randomUUID()
    const args = ['--task-queue', taskQueue, '--workflow-id', taskQueue]
    const started = await bed.run(['start', '-f', spec, ...args])

    expect(started).toMatchObject({ code: 0 })
    expect(started.stderr).toContain(`no worker polls the task queue ${taskQueue};`)
    const progress = await bed.run(['progress', 'prod', ...args])
    expect(looked(progress)).toEqual(oneLine(4, /could not reach the rollout of prod: no worker responded/))
    // Later test files share this namespace, and look for the running rollout of prod.
    expect((await bed.run(['cancel', 'prod', ...args])).stdout).toContain('has ended')
  })

  it('prints no error if the reader of its output closes the pipe', async () => {
    const command = `"${process.execPath}" "${await compiled('src/cli/main.ts')}" schema | head -c 1`

    expect(await bed.runProgram('sh', ['-c', command])).toEqual({ code: 0, stdout: '{', stderr: '' })
  })

  it('prints the schema without Temporal, and its help and version on request', async () => {
    const schema = await bed.run(['schema'], { TEMPORAL_ADDRESS: '127.0.0.1:1' })
    const help = await bed.run(['--help'])

    expect(JSON.parse(schema.stdout)).toMatchObject({
      type: 'object',
      required: ['cluster', 'kubernetes'],
      anyOf: [{ required: ['machines'] }, { required: ['drainNodes'] }],
    })
    expect((await bed.run(['schema', '-o', 'yaml'])).stdout).toMatch(/^type: object$/m)
    expect(help).toMatchObject({ code: 0, stderr: '' })
    expect(await bed.run([])).toMatchObject({ code: 2, stdout: '' })
    expect(await bed.run(['--version'])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^\d+\.\d+\.\d+\n$/),
    })
  })
})
