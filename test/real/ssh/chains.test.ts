import { describeSshChains } from '../../support/chains/describe-chains.js'

describeSshChains()
