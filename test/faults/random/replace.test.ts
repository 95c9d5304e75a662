import { describeRandomRollouts } from '../../support/strategies/random-rollouts.js'

await describeRandomRollouts('replace')
