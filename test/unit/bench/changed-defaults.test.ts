import { expect, it, onTestFinished, vi } from 'vitest'
import { changedDefaults } from '../../../bench/changed-defaults.ts'

it.each([
  [{ verify: { settle: 0 } }, ['changed defaults of noderoll: {"verify":{"settle":0}}']],
  [{}, []],
])('a benchmark prints the defaults that it changes: %j', (settings, lines) => {
  const stderr = vi.spyOn(console, 'error').mockReturnValue()
  onTestFinished(() => stderr.mockRestore())

  expect(changedDefaults('noderoll', settings)).toEqual(settings)
  expect(stderr.mock.calls.flat()).toEqual(lines)
})
