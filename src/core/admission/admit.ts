import { sayNames } from '../text/lists.ts'
import { untilApproved } from './approval.ts'
import { untilGatesPass } from './gate.ts'
import { untilObjectsPass, untilSoakMayCount } from './object-gate.ts'
import { type Admission, type AdmissionFacts, type AdmissionRule, type Intent, YES } from './rule.ts'
import { whileSoaking } from './soak.ts'
import { outsideWindows } from './window.ts'

const afterFailure: AdmissionRule = ({ failed }) =>
  failed.length === 0 ? YES : { kind: 'stop', why: `${sayNames(failed)} failed` }

const afterCancel: AdmissionRule = ({ cancel }, intent) =>
  cancel === 'now' || (cancel !== 'no' && intent !== 'takeDown')
    ? { kind: 'stop', why: 'the rollout was cancelled' }
    : YES

const whilePaused: AdmissionRule = ({ paused }, intent) =>
  paused && intent !== 'takeDown' ? { kind: 'hold', by: 'pause', why: 'the rollout is paused', untilMs: null } : YES

/** The first objection counts. So noderoll asks for an approval by day, and reads the gates only in a window. */
const STEERING_RULES = [
  untilSoakMayCount,
  whileSoaking,
  untilApproved,
  outsideWindows,
  untilGatesPass,
  untilObjectsPass,
]

const asSteered: AdmissionRule = ({ steering }, intent) => {
  if (steering === undefined || intent === 'begin' || intent === 'takeDown') return YES
  return STEERING_RULES.map((rule) => rule(steering, intent)).find(({ kind }) => kind !== 'yes') ?? YES
}

const RULES: readonly AdmissionRule[] = [afterFailure, afterCancel, whilePaused, asSteered]

/** Decides whether a node may go on now (CKS-20). A stop takes precedence over a hold. */
export function admit(facts: AdmissionFacts, intent: Intent): Admission {
  const answers = RULES.map((rule) => rule(facts, intent))
  return answers.find(({ kind }) => kind === 'stop') ?? answers.find(({ kind }) => kind === 'hold') ?? YES
}
