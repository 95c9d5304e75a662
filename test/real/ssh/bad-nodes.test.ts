import { describeBadNodes } from '../../support/strategies/bad-nodes.js'

describeBadNodes('services')
