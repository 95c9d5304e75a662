import { LAST_RELEASE, RELEASES } from './releases.js'
import { describeUpgradeCases } from './upgrade-cases.js'

for (const release of RELEASES) if (release !== LAST_RELEASE) describeUpgradeCases(release)
