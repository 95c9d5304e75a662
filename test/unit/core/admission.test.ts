import { expect, it } from 'vitest'
import { admit } from '../../../src/core/admission/admit.ts'
import type { AdmissionFacts } from '../../../src/core/admission/rule.ts'

it.each<[string, Partial<AdmissionFacts>, string, string]>([
  ['no command', {}, 'yes', 'yes'],
  ['a pause', { paused: true }, 'hold', 'yes'],
  ['a cancel', { cancel: 'betweenBatches' }, 'stop', 'yes'],
  ['cancel --now', { cancel: 'now' }, 'stop', 'stop'],
  ['a cancel during a pause', { paused: true, cancel: 'betweenBatches' }, 'stop', 'yes'],
  ['a failure during a pause', { paused: true, failed: ['w-1'] }, 'stop', 'stop'],
])('CKS-20 admits nodes after %s', (_, changes, begin, takeDown) => {
  const facts: AdmissionFacts = { cluster: 'prod', paused: false, cancel: 'no', failed: [], ...changes }

  expect([admit(facts, 'begin').kind, admit(facts, 'takeDown').kind]).toEqual([begin, takeDown])
})
