import { sayNames } from '../progress.js'
import { type Admission, type AdmissionFacts, type AdmissionRule, type Intent, YES } from './rule.js'

const afterFailure: AdmissionRule = ({ failed }) =>
  failed.length === 0 ? YES : { kind: 'stop', why: `${sayNames(failed)} failed` }

const afterCancel: AdmissionRule = ({ cancel }, intent) =>
  cancel === 'now' || (cancel !== 'no' && intent === 'begin') ? { kind: 'stop', why: 'the rollout was cancelled' } : YES

const whilePaused: AdmissionRule = ({ paused, cluster }, intent) =>
  paused && intent === 'begin'
    ? { kind: 'hold', why: `the rollout is paused; continue it with: noderoll resume ${cluster}`, untilMs: null }
    : YES

const RULES: readonly AdmissionRule[] = [afterFailure, afterCancel, whilePaused]

/** Decides whether a node may go on now (CKS-20). A stop takes precedence over a hold. */
export function admit(facts: AdmissionFacts, intent: Intent): Admission {
  const answers = RULES.map((rule) => rule(facts, intent))
  return answers.find(({ kind }) => kind === 'stop') ?? answers.find(({ kind }) => kind === 'hold') ?? YES
}
