import { expect, it } from 'vitest'
import { listsOf } from '../../../src/core/findings/lists.ts'
import type { HostAnswer } from '../../../src/core/model/task.ts'
import { taskRemarks } from '../../../src/core/tasks/remarks.ts'

it.each(['current', 'outdated'] as const)(
  'names a host without updates before 200 other remarks, if it is %s',
  (kind) => {
    const answers = new Map<string, HostAnswer>()
    for (let at = 0; at < 200; at++) answers.set(`w-${at}`, { kind: 'current', why: `left out: tool-${at}` })
    answers.set('last', { kind, why: '', warnings: ['old index: a', 'locked release: b', 'pinned kernel: c'] })
    const codesOf = (task: string): string[] => [
      ...new Set(listsOf(taskRemarks(task, answers)).findings.map(({ code }) => code)),
    ]

    expect(codesOf('patch')).toEqual(['oldIndex', 'lockedRelease', 'pinnedKernel', 'taskRemark'])
    expect(codesOf('own')).toEqual(['taskRemark'])
  },
)
