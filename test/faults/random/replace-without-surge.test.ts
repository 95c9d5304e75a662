import { describeRandomRollouts } from '../../support/strategies/random-rollouts.js'

describeRandomRollouts('replace without surge')
