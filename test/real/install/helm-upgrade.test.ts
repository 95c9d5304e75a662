import { beforeAll, it } from 'vitest'
import { ensureHelms } from '../../support/chart/installation.ts'
import { expectRecordsToSurvive } from '../../support/chart/life-cycle.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

// The first run builds Helm.
beforeAll(ensureHelms, 1_200_000)

// older-charts.test.ts has the other combinations.
describeRollout('the records that Helm 4 has installed from an older chart', {}, (bed) => {
  // biome-ignore lint/suspicious/useExpect: the assertions are in the function that it calls.
  it('survive upgrades, rollbacks and the uninstall by Helm 3', () => expectRecordsToSurvive(bed, 'd6cf829c', 4, 3))
})
