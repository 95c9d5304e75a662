import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { KubeApi, type KubeApiAccess } from '../simulation/kube-api.ts'
import { EXIT } from '../src/cli/output/exit-codes.ts'
import { PODS } from './applications.ts'
import type { DemoArguments, DemoJob } from './arguments.ts'
import type { Stage } from './stage.ts'
import { FROM_SOURCE, prepareTerminal } from './terminal.ts'

/** The arguments of noderoll for a job that goes well. The demo has shorter waits than the defaults. */
export const JOB_WORDS: Record<DemoJob, readonly string[]> = {
  drain: ['drain', 'w-1'],
  move: ['drain', '-l', 'pool=old', '--to', 'pool=new', '--soak', '20s'],
}

async function failingWordsOf(job: DemoJob, kubernetes: KubeApiAccess): Promise<string[]> {
  if (job === 'move') return ['drain', '-l', 'pool=old', '--to', 'pool=new', '--ready-timeout', '2m']
  // Without `--run-once`, the budget would allow the eviction once a second pod has started.
  return ['drain', await nodeOfWeb(kubernetes), '--timeout', '15s', '--run-once', 'shop/web']
}

/** The budget of shop/web blocks only a node that runs one of its pods. */
async function nodeOfWeb(kubernetes: KubeApiAccess): Promise<string> {
  const api = new KubeApi(kubernetes)
  const pods = await api.list(PODS).finally(() => api.close())
  const node = pods.find(({ metadata }) => metadata.labels?.app === 'web')?.spec?.nodeName
  if (typeof node !== 'string') throw new Error('no pod of shop/web runs in the demo')
  return node
}

/** Runs the real command in an empty folder. Returns its exit code. */
export async function showDrain(job: DemoJob, fail: DemoArguments['fail'], stage: Stage): Promise<number> {
  const { cleanup, ended, say, worlds } = stage
  const words = fail === null ? JOB_WORDS[job] : await failingWordsOf(job, worlds[0].kubernetes)
  const home = await cleanup.folder()
  const { folder } = await prepareTerminal({ ...stage, home, program: FROM_SOURCE, sharesWorker: true })
  say(`In an empty folder: noderoll ${words.join(' ')} --yes`, '')
  const command = spawn(join(home, 'bin/noderoll'), [...words, '--yes'], { cwd: folder, stdio: 'inherit' })
  const closed = once(command, 'close')
  // The command would drain on, although its cluster ends with the demo.
  ended.addEventListener('abort', () => command.kill('SIGKILL'))
  const [code] = await closed
  ended.throwIfAborted()
  console.log()
  say(`The rollout ended with exit code ${code}`)
  return code ?? EXIT.failed
}
