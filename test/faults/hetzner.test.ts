import { startHetzner } from '../support/hetzner/hetzner-platform.ts'
import { describeFaults } from '../support/platforms/faults.ts'

describeFaults('a rollout on Hetzner Cloud', startHetzner)
