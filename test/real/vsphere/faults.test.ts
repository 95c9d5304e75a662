import { describeFaults } from '../../support/platforms/faults.ts'
import { SimulatedVCenter } from '../../support/vsphere/simulated-vcenter.ts'

describeFaults('a rollout on vSphere', SimulatedVCenter.start)
