import { expect, it } from 'vitest'
import { answerIn, detailsIn } from '../../../../src/core/tasks/answer.ts'

it.each([
  [0, 'current', 'current', ''],
  [0, ' current \r', 'current', ''],
  [0, 'current: left out: kubelet', 'current', 'left out: kubelet'],
  [0, 'outdated: 3 packages', 'outdated', '3 packages'],
  [0, 'outdated: \u001b[31mred', 'outdated', '\\u001b[31mred'],
  [0, `outdated: ${'x'.repeat(2_000)}`, 'outdated', `${'x'.repeat(300)}…`],
  [0, 'refused: the disk is full', 'refused', 'the disk is full'],
])('reads exit code %i with the line %j as %s', (code, line, kind, why) => {
  expect(answerIn(code, line, '/log')).toEqual({ kind, why })
})

it.each([
  [0, ''],
  [0, 'outdated'],
  [0, 'refused:'],
  [0, 'currently s3cret'],
  [0, 'not current'],
  [1, 'current'],
  [100, 'outdated: s3cret'],
  [124, 'current'],
])('takes exit code %i with the line %j as unknown, and does not repeat the line', (code, line) => {
  const { kind, why } = answerIn(code, line, '/log')

  expect([kind, why.includes('/log'), why.includes('s3cret')]).toEqual(['unknown', true, false])
})

it('names noexec if check cannot be executed', () => {
  expect(answerIn(126, '', '/log')).toMatchObject({ kind: 'unknown', why: expect.stringContaining('noexec') })
})

it('reads only the lines that are marked for noderoll', () => {
  const lines = [
    'warning: s3cret',
    'noderoll-update: openssl 1:3.0-1 1:3.0-2\r',
    'noderoll-update: library - 1',
    'noderoll-update: incomplete 1',
    'noderoll-warning: \u001b[31mred',
  ]

  expect(detailsIn(lines.join('\n'))).toEqual({
    updates: [
      { name: 'openssl', from: '1:3.0-1', to: '1:3.0-2' },
      { name: 'library', from: null, to: '1' },
    ],
    warnings: ['\\u001b[31mred'],
  })
  expect(detailsIn('current')).toEqual({})
})
