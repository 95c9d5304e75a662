import { addScaleSet, scaleSetsOn, startArm } from '../../support/azure/stand-in.ts'
import { anyMachinesContract } from '../machines-contract.ts'

anyMachinesContract('azure-vmss', async () => {
  const arm = await startArm()
  addScaleSet(arm, 'workers', { capacity: 1 })
  const machines = scaleSetsOn(arm)
  return {
    machines,
    id: 'workers/0',
    change: (id, signal) => machines.remove(id, signal),
    cutOff: () => arm.close(),
    fallSilent: () => void arm.onRequest({}, () => new Promise(() => undefined), 'arrival'),
    close: () => arm.close(),
  }
})
