import { describeRandomRollouts } from '../../support/strategies/random-rollouts.ts'

await describeRandomRollouts('restart')
