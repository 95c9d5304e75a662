import type { PlanReport } from '../../api/activities.ts'
import { NoderollError } from '../../client/noderoll-error.ts'
import { sentencesOf } from '../../core/findings/lists.ts'
import type { RolloutReport } from '../../core/report/report.ts'
import type { RolloutRequest } from '../../spec/schema.ts'
import type { GlobalOptions } from '../input/options.ts'
import { EXIT, type ExitCode } from '../output/exit-codes.ts'
import { createOutput, type Output } from '../output/output.ts'
import { exitCodeOf } from '../output/say-error.ts'
import { writeReports } from '../report/files.ts'
import type { LocalSession } from './local-session.ts'

const NOT_ENDED =
  'noderoll run has not ended yet, or it was killed. For the state of the nodes, run: noderoll status --file SPEC'
const OUTCOMES: Readonly<Partial<Record<ExitCode, RolloutReport['outcome']>>> = {
  [EXIT.done]: 'done',
  [EXIT.incomplete]: 'incomplete',
  [EXIT.cancelled]: 'cancelled',
  [EXIT.interrupted]: 'cancelled',
}

export interface RecordOptions extends GlobalOptions {
  readonly report?: readonly string[]
  readonly taskLog?: boolean
}

/** The fields of the events `plan`, `started` and `continued`. */
interface Announced {
  readonly plan?: PlanReport
  readonly workflowId?: string
  readonly runId?: string
}

/** Keeps what one `noderoll run` has announced, and writes the files of `--report` however the command ends. */
export class RunRecord {
  readonly #cluster: string
  readonly #paths: readonly string[]
  readonly #output: Output
  readonly #start = new Date().toISOString()
  #announced: Announced = {}
  #report: RolloutReport | undefined

  constructor(request: RolloutRequest, options: RecordOptions) {
    this.#cluster = request.cluster
    this.#paths = options.report ?? []
    this.#output = createOutput(options.output, options.knownSpec)
  }

  /** Also writes the files at the start. That proves the paths, and a killed command leaves no report of another day. */
  async around(command: () => Promise<ExitCode>): Promise<ExitCode> {
    const [problem] = writeReports(this.#paths, this.#withoutHistory('running', NOT_ENDED), this.#output.knownSpec)
    if (problem !== undefined) throw new NoderollError('usage', `${problem}; correct --report. Nothing was changed`)
    try {
      const code = await command()
      this.#write(code, OUTCOMES[code] === 'done' ? null : this.objections())
      return code
    } catch (error) {
      this.#write(exitCodeOf(error), (error instanceof Error && error.message) || 'the command was interrupted')
      throw error
    }
  }

  /** Reads the report before the session ends, because the local Temporal server ends with it. */
  async during(session: LocalSession, act: (session: LocalSession) => Promise<ExitCode>): Promise<ExitCode> {
    const event: Output['event'] = (value, text) => {
      this.#announced = { ...this.#announced, ...value }
      session.output.event(value, text)
    }
    return act({ ...session, output: { ...session.output, event } }).finally(() => this.#read(session))
  }

  /** Why the plan keeps the rollout from starting. */
  objections(): string {
    const { refusals = [], predictedFailures = [] } = this.#announced.plan ?? {}
    return (
      [...refusals, ...predictedFailures.map(({ why }) => why)].join('. ') || 'the plan leaves out nodes (--strict)'
    )
  }

  async #read({ noderoll }: LocalSession): Promise<void> {
    const { workflowId, runId } = this.#announced
    if (workflowId === undefined || this.#paths.length === 0) return
    try {
      this.#report = await noderoll.rollout(this.#cluster, workflowId, runId).report()
    } catch (error) {
      this.#output.note(`noderoll: the report is incomplete: ${(error as Error).message}`)
    }
  }

  #write(code: ExitCode, why: string | null): void {
    const again = `run: noderoll report ${this.#cluster}`
    const error =
      this.#announced.workflowId === undefined
        ? why && `The rollout did not start: ${why}`
        : `${why === null ? '' : `${why}. `}noderoll could not read the steps of this rollout; ${again}`
    const report = this.#report ?? this.#withoutHistory(OUTCOMES[code] ?? 'failed', error)
    for (const problem of writeReports(this.#paths, report, this.#output.knownSpec))
      this.#output.note(`noderoll: ${problem}${this.#report ? `; to print it, ${again}` : ''}`)
  }

  #withoutHistory(outcome: RolloutReport['outcome'], error: string | null): RolloutReport {
    const { workflowId = '', runId } = this.#announced
    // After the start of a rollout, the plan no longer describes the nodes.
    const plan = workflowId === '' ? this.#announced.plan : undefined
    return {
      cluster: this.#cluster,
      workflowId,
      runIds: runId ? [runId] : [],
      ...(plan?.change && { change: plan.change }),
      ...(plan?.account && { account: plan.account }),
      isComplete: true,
      outcome,
      start: this.#start,
      end: new Date().toISOString(),
      error,
      warnings: plan ? sentencesOf(plan, 'warning') : [],
      nodes: [],
      steps: [],
      holds: [],
      commands: [],
    }
  }
}
