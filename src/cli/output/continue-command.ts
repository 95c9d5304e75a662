import { relative } from 'node:path'
import { accessEntryOf, type Task } from '../../core/model/task.ts'
import { inShell } from '../../core/text/shell-word.ts'
import { DEFAULT_SPEC } from './known-spec.ts'

/** Returns the command that continues an interrupted `run` from `folder`. A spec from stdin has no path. */
export function continueCommand(specPath: unknown, task: Task | undefined, folder: string): string {
  const near = typeof specPath === 'string' ? relative(folder, specPath) : 'SPEC'
  const file = near.startsWith('..') ? String(specPath) : near
  return [
    ...['noderoll', 'run'],
    ...(file === DEFAULT_SPEC ? [] : ['--file', file]),
    '--continue',
    ...(task ? ['--task', accessEntryOf(task)] : []),
    ...(task?.kubernetesVersion ? ['--kubernetes-version', task.kubernetesVersion] : []),
  ]
    .map(inShell)
    .join(' ')
}
