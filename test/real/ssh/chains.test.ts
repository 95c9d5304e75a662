import { describeSshChains } from '../../support/chains/describe-chains.ts'

describeSshChains()
