import { afterAll, afterEach, beforeAll } from 'vitest'
import { ProgramMachines } from '../../../src/providers/program/machines.ts'
import { machinesContract } from '../../providers/machines-contract.ts'
import { compiledDriver } from '../../support/libvirt/drivers.ts'
import { LOCAL, TestHypervisor } from '../../support/libvirt/hypervisor.ts'
import { startDomain } from '../../support/libvirt/small-domain.ts'

const hypervisor = new TestHypervisor()
beforeAll(() => hypervisor.start())
afterEach(() => hypervisor.removeDomains())
afterAll(() => hypervisor.stop())

const machinesOf = async (program: string): Promise<ProgramMachines> =>
  new ProgramMachines({ program, targets: [LOCAL] }, await hypervisor.environment())

machinesContract('program with the driver for libvirt', async () => ({
  machines: await machinesOf(await compiledDriver(hypervisor)),
  id: await startDomain(hypervisor),
  otherOffering: '1cpu-128mib',
  otherSize: { cpu: 1, memoryMiB: 128 },
  cutOff: () => hypervisor.setReachable(false),
  fallSilent: () => hypervisor.signalDaemon('STOP'),
  close: async () => {
    await hypervisor.signalDaemon('CONT')
    await hypervisor.setReachable(true)
  },
}))
