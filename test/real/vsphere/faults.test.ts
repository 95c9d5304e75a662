import { describeFaults } from '../../support/platforms/faults.js'
import { SimulatedVCenter } from '../../support/vsphere/simulated-vcenter.js'

describeFaults('a rollout on vSphere', SimulatedVCenter.start)
