import { expect, it } from 'vitest'
import { NO_STEERING } from '../../../src/core/model/steering-policy.ts'
import { policyOf } from '../../support/steering/policy.ts'

const GATE = { name: 'errors', endpoint: 'main', query: 'errors', max: 0 }
const window = (changes: object) => ({ windows: [{ start: '22:00', duration: '6h', timeZone: 'UTC', ...changes }] })

it.each<[object, RegExp]>([
  [{ stages: [{ nodes: 0 }] }, /stages.0.nodes.*at least 1/],
  [{ stages: [{ soak: '1h' }, { approval: true }] }, /takes all remaining nodes/],
  [{ pools: { worker: { stages: [{ nodes: '100%' }, {}] } } }, /pools.worker.stages.*takes all/],
  [{ stages: [{ approvalTimeout: '1h' }] }, /approvalTimeout.*write approval: true/],
  [{ stages: [{ soak: '400d' }] }, /soak.*at most/],
  [{ stages: [{ aproval: true }] }, /did you mean approval/],
  [{ stages: [null, 5, {}] }, /stages.0.*must be an object/],
  [{ onSoakFailure: 'undo', stages: [{ nodes: 1 }] }, /onSoakFailure.*add a stage with a soak/],
  [{ onSoakFailure: 'undo', stages: [{ soak: '1h' }], reboot: true }, /cannot undo a reboot/],
  [{ nodeDuration: '5m' }, /nodeDuration.*add windows/],
  [{ windows: [] }, /windows.*not be empty/],
  [window({ days: [] }), /days.*not be empty/],
  [window({ days: ['S'] }), /days.0.*a day such as Sat/],
  [window({ start: '24:00' }), /start.*"00:00" to "23:59"/],
  [window({ start: 1320 }), /start.*"00:00" to "23:59"/],
  [window({ timeZone: 'BST' }), /timeZone.*IANA/],
  [window({ timeZone: 'Europe/Berln' }), /timeZone.*IANA/],
  [window({ timeZone: undefined }), /timeZone.*IANA/],
  [window({ duration: 6 }), /duration.*at least 120/],
  [window({ except: ['2027-02-29'] }), /except.0.*a date/],
  [window({ except: ['2028-01-02..2027-12-24'] }), /except.0.*a date/],
  [{ gates: [{ ...GATE, max: undefined }] }, /min or max/],
  [{ gates: [{ ...GATE, min: 1 }] }, /never pass/],
  [{ gates: [GATE, GATE] }, /same name/],
  [{ hooks: { beforeDrain: 'https://hooks.example.com' } }, /beforeDrain.*not an address/],
  [{ hooks: { timeout: '1m' } }, /beforeDrain or afterVerify/],
])('refuses %j', (fields, problem) => {
  expect(() => policyOf(fields)).toThrow(problem)
})

it('empty lists steer nothing', () => {
  expect(policyOf({ stages: [], gates: [] })).toBe(NO_STEERING)
})

it('an undo keeps only its windows and hooks', () => {
  const policy = policyOf({ undo: true, stages: [{ approval: true }], gates: [GATE], ...window({}) })

  expect(policy).toMatchObject({ stages: [], gates: [], windows: [{ start: '22:00' }] })
})
