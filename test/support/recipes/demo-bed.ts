import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { parse, stringify } from 'yaml'
import { demoArguments } from '../../../demo/arguments.ts'
import { type DemoTerminal, prepareTerminal } from '../../../demo/terminal.ts'
import { type DemoWorld, sizesOf, startDemoWorld } from '../../../demo/world.ts'
import { KubeApi, type KubeObject } from '../../../simulation/kube-api.ts'
import { CommandProcess, type Ended } from '../rollout/command.ts'
import { compiled } from '../run/compiled.ts'
import { realTemporal } from '../run/parts.ts'
import { workflowBundle } from '../temporal/bundle.ts'
import { expectPrinted } from './example.ts'
import type { Block } from './page.ts'

/** The demo has six. Each more costs ten seconds. */
const WORKERS = 2

/** The second terminal of `npm run demo -- --keep`. All of its user's variables point to a server that must stay unused. */
export class DemoBed {
  readonly worlds: readonly DemoWorld[]
  readonly terminal: DemoTerminal
  /** The address of the server that stands for the user's real cluster, cloud, proxy and Temporal. */
  readonly elsewhere: string
  readonly #env: Readonly<Record<string, string>>

  private constructor(worlds: DemoWorld[], terminal: DemoTerminal, elsewhere: string, env: Record<string, string>) {
    this.worlds = worlds
    this.terminal = terminal
    this.elsewhere = elsewhere
    this.#env = env
  }

  /** Call it inside a test. Everything ends with this test. */
  static async open(demo: readonly string[], workers = WORKERS): Promise<DemoBed> {
    const home = await mkdtemp(join(tmpdir(), "noderoll demo's-"))
    onTestFinished(() => rm(home, { recursive: true }))
    const [first, ...others] = sizesOf(demoArguments(demo), workers)
    const worlds: [DemoWorld, ...DemoWorld[]] = [await startDemoWorld(first)]
    onTestFinished(async () => void (await Promise.all(worlds.map((world) => world.stop()))))
    for (const size of others) worlds.push(await startDemoWorld(size))
    const terminal = await prepareTerminal({
      home,
      worlds,
      temporal: await realTemporal(),
      program: [await compiled('src/cli/main.ts')],
      workflowBundle: (await workflowBundle()).codePath,
    })
    const elsewhere = await unusedServer()
    return new DemoBed(worlds, terminal, elsewhere, await variablesOfUser(home, elsewhere))
  }

  /** Starts commands in a new shell. The shell has no terminal, so `run` gets the answer `--yes`. */
  start(commands: string): CommandProcess {
    const answered = commands.replaceAll(/^noderoll (run|undo)\b(?!.*--yes)/gm, '$& --yes')
    const script = `shopt -s expand_aliases\nalias noderoll=false\nset -e\nsource "$1"\n${answered}`
    const shell = spawn('bash', ['--norc', '-c', script, 'bash', this.terminal.script], {
      env: this.#env,
      detached: true,
    })
    // The end of the shell alone would not end its command.
    onTestFinished(() => {
      if (shell.exitCode === null && shell.pid !== undefined) process.kill(-shell.pid, 'SIGKILL')
    })
    const command = new CommandProcess(shell)
    command.write('')
    return command
  }

  /** Does what these blocks of a page say, and compares the output with its examples. */
  async follow(blocks: readonly Block[]): Promise<void> {
    let printed = ''
    for (const { language, text } of blocks) {
      if (language === 'yaml') await this.edit(parse(text))
      if (language === 'sh') printed = succeeded(await this.start(text).ended)
      if (language === 'text') expectExampleIn(printed, text)
    }
  }

  /** Sets these fields in each spec of the folder. */
  async edit(fields: object): Promise<void> {
    const { folder } = this.terminal
    for (const path of (await readdir(folder)).map((name) => join(folder, name))) {
      const spec = merged(parse(await readFile(path, 'utf8')), fields)
      await writeFile(
        path,
        stringify(merged({ workloads: { timeout: '40s' } }, merged(spec, { verify: { settle: 0 } }))),
      )
    }
  }

  /** Returns the worker nodes of a cluster, after a check that each one is in service. */
  async workers(world = this.worlds[0]): Promise<KubeObject[]> {
    if (world === undefined) throw new Error('the demo has no such cluster')
    const api = new KubeApi(world.kubernetes)
    const nodes = await api.list('/api/v1/nodes').finally(() => api.close())
    expect(nodes.filter(({ spec }) => spec?.unschedulable)).toEqual([])
    return nodes.filter(({ metadata }) => metadata.name.startsWith('w'))
  }

  async sizes(world?: DemoWorld): Promise<unknown[]> {
    return (await this.workers(world)).map(({ metadata }) => metadata.labels?.['node.kubernetes.io/instance-type'])
  }

  async bootIds(): Promise<string[]> {
    return (await this.workers()).map(({ status }) => status.nodeInfo.bootID)
  }
}

export function succeeded({ code, stdout, stderr }: Ended): string {
  expect(code, `${stdout}${stderr}`).toBe(0)
  return stdout
}

function expectExampleIn(printed: string, example: string): void {
  expectPrinted(withoutCounts(printed), withoutCounts(example))
}

/** The examples show the whole demo, and the tests have fewer nodes. */
function withoutCounts(text: string): string {
  return text
    .replaceAll(/(?<![\w.])\d+(?![\w.])/g, 'N')
    .replaceAll(/\s+/g, ' ')
    .trim()
}

export function merged(written: unknown, added: unknown): unknown {
  if (typeof added !== 'object' || added === null || Array.isArray(added)) return added
  const fields = Object.entries(added).map(([name, value]) => [name, merged(Object(written)[name], value)])
  return { ...Object(written), ...Object.fromEntries(fields) }
}

async function unusedServer(): Promise<string> {
  let connections = 0
  const server = createServer((socket) => {
    connections++
    socket.destroy()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    server.close()
    expect(connections, 'connections to a server outside the demo').toBe(0)
  })
  return `127.0.0.1:${Object(server.address()).port}`
}

async function variablesOfUser(home: string, elsewhere: string): Promise<Record<string, string>> {
  const url = `https://${elsewhere}`
  const kubeconfig = join(home, 'real-kubeconfig')
  const real = {
    'current-context': 'real',
    clusters: [{ name: 'real', cluster: { server: url } }],
    users: [{ name: 'real', user: { token: 'real' } }],
    contexts: [{ name: 'real', context: { cluster: 'real', user: 'real' } }],
  }
  await writeFile(kubeconfig, stringify(real))
  const urls = [
    ...['NODEROLL_AZURE_ENDPOINT', 'NODEROLL_CLOUDSTACK_URL', 'HTTPS_PROXY', 'http_proxy', 'grpc_proxy'],
    ...['IDENTITY_ENDPOINT', 'MSI_ENDPOINT', 'AZURE_AUTHORITY_HOST', 'AZURE_POD_IDENTITY_AUTHORITY_HOST'],
  ]
  const secrets = ['AZURE_TENANT_ID', 'AZURE_CLIENT_ID', 'AZURE_CLIENT_SECRET', 'TEMPORAL_API_KEY']
  return {
    ...Object.fromEntries([...urls.map((name) => [name, url]), ...secrets.map((name) => [name, 'real'])]),
    PATH: process.env.PATH ?? '',
    USER: 'tester',
    KUBECONFIG: kubeconfig,
    REAL_KUBECONFIG: kubeconfig,
    TEMPORAL_ADDRESS: elsewhere,
    AZURE_TOKEN_CREDENTIALS: 'EnvironmentCredential',
  }
}
