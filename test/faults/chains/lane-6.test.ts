import { describeChains } from '../../support/chains/describe-chains.js'

describeChains(6)
