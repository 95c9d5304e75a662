import { expect, it } from 'vitest'
import { staticDetails } from '../../../src/client/static-texts.ts'
import { specOf } from '../core/change/attempts.ts'

it('shows minAvailable as a limit of noderoll, because others can cordon more nodes', () => {
  const details = staticDetails(specOf({ pools: { worker: { minAvailable: 8 } } }), null)

  expect(details).toContain('minAvailable 8 limits how many of its nodes change at a time')
})

it('says where the result is after the worker has ended', () => {
  expect(staticDetails(specOf({ pools: { worker: {} } }), null)).toMatch(/unless a worker runs.*noderoll report/)
})
