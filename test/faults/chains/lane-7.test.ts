import { describeChains } from '../../support/chains/describe-chains.ts'

describeChains(7)
