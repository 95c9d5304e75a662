import { describeCrashes } from './scale-set-crash.ts'

describeCrashes({ how: 'without an additional instance', pool: { maxSurge: 0, maxUnavailable: 1 }, most: 5 })
