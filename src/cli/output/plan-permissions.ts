import type { PlanReport } from '../../api/activities.ts'
import { type Finding, isRefusal, sayFinding } from '../../core/findings/finding.ts'

const CODES = ['missingPermission', 'missingRecord', 'testPodNotAllowed']

interface SplitPlan {
  /** The plan without its findings on permissions. */
  readonly plan: PlanReport
  readonly missingPermissions: readonly string[]
}

/** A read-only kubeconfig lacks many permissions. They must not bury the findings on the cluster. */
export function splitOffPermissions(plan: PlanReport): SplitPlan {
  const { findings, refusals } = plan
  const missing = findings.filter(({ code }) => CODES.includes(code))
  const lacksPermission = missing.some((one) => isRefusal(one) && one.code === 'missingPermission')
  if (!lacksPermission) return { plan, missingPermissions: [] }
  const sentences = new Set(missing.map(sayFinding))
  return {
    plan: {
      ...plan,
      findings: findings.filter((one) => !missing.includes(one)),
      refusals: refusals.filter((one) => !sentences.has(one)),
    },
    missingPermissions: [...new Set(missing.map(withoutUsualRemedy))],
  }
}

function withoutUsualRemedy(finding: Finding): string {
  return finding.cause === 'usualRole' ? finding.reason : sayFinding(finding)
}
