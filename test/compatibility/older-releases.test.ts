import { describeMixedWorkers } from './mixed-worker-cases.js'
import { LAST_RELEASE, RELEASES } from './releases.js'
import { describeUpgradeCases } from './upgrade-cases.js'

for (const release of RELEASES.filter((one) => one !== LAST_RELEASE)) {
  describeUpgradeCases(release)
  describeMixedWorkers(release)
}
