import { expect, it } from 'vitest'
import { PortError } from '../../../src/ports/errors.ts'
import { capabilityOf, type Machines } from '../../../src/ports/machines.ts'
import { SimulatedMachines } from '../../../src/providers/simulated/machines.ts'

it('a provider that cannot stop machines is refused with a message that names the field to change', () => {
  const machines: Machines = {
    list: async () => ({ machines: [], groups: [] }),
    get: async () => null,
    refusals: async () => [],
    clusterOperation: async () => null,
    operation: async () => ({ kind: 'done' }),
  }

  expect(() => capabilityOf(machines, 'power')).toThrow(PortError)
  expect(() => capabilityOf(machines, 'power')).toThrow(
    /cannot stop and start machines; choose another machines.provider/,
  )
})

it('a provider that declares a capability offers it', () => {
  const machines = new SimulatedMachines({ url: 'http://127.0.0.1:1', cluster: 'blue' })

  expect(capabilityOf(machines, 'power')).toBe(machines.power)
})
