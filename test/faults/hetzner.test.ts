import { startHetzner } from '../support/hetzner/hetzner-platform.js'
import { describeFaults } from '../support/platforms/faults.js'

describeFaults('a rollout on Hetzner Cloud', startHetzner)
