import { LAST_RELEASE } from './releases.js'
import { describeUpgradeCases } from './upgrade-cases.js'

describeUpgradeCases(LAST_RELEASE)
