import { describeMixedWorkers } from './mixed-worker-cases.js'
import { LAST_RELEASE } from './releases.js'

describeMixedWorkers(LAST_RELEASE)
