import { describeBadNodes } from '../../support/strategies/bad-nodes.ts'
import { describeCutOffNodes } from '../../support/strategies/cut-off-nodes.ts'

describeBadNodes('services')
describeCutOffNodes('services')
