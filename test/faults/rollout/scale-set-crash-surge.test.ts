import { describeCrashes } from './scale-set-crash.ts'

describeCrashes({ how: 'with an additional instance', pool: {}, most: 6 })
