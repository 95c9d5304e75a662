import { type Finding, isRefusal } from '../../core/findings/finding.ts'
import { union } from '../../core/model/change.ts'
import { agrees } from '../input/agree.ts'
import type { JobOptions } from '../input/job-options.ts'
import { EXIT, type ExitCode } from '../output/exit-codes.ts'
import { Interrupts } from './interrupts.ts'
import type { RunOptions } from './run-rollout.ts'

/** If only losses refuse the plan, a yes on the terminal repeats the command with their names. `--yes` accepts no loss. */
export async function askingForLosses<Options extends RunOptions & Pick<JobOptions, 'acceptDataLoss'>>(
  options: Options,
  start: (options: Options) => Promise<ExitCode>,
): Promise<ExitCode> {
  let lifting: string[][] = []
  const onPlan: RunOptions['onPlan'] = ({ findings }) => {
    lifting = findings.filter(isRefusal).map(namesThatLift)
  }
  const code = await start({ ...options, onPlan })
  const mayAsk =
    code === EXIT.refused && !options.yes && lifting.length > 0 && lifting.every(({ length }) => length > 0)
  const ask = (): Promise<boolean> => agrees('Accept this loss, and show the plan?', {})
  if (!mayAsk || !(await new Interrupts().during(ask))) return code
  return start({ ...options, acceptDataLoss: union(options.acceptDataLoss ?? [], ...lifting) })
}

function namesThatLift({ remedies = [] }: Finding): string[] {
  return remedies.flatMap(({ spec }) => Object.values<string[]>(Object(spec?.acceptDataLoss)).flat())
}
