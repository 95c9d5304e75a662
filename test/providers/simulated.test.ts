import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { SimulatedCloud } from '../../simulation/cloud/cloud.ts'
import type { FaultEffect } from '../../simulation/cloud/faults.ts'
import { PortError } from '../../src/ports/errors.ts'
import { SimulatedMachines } from '../../src/providers/simulated/machines.ts'
import { simulatedOptions } from '../../src/providers/simulated/schema.ts'
import { aChange } from '../support/builders.ts'
import {
  affinityContract,
  ended,
  type GroupedMachinesUnderTest,
  kindOf,
  machinesContract,
  signal,
  theMachine,
} from './machines-contract.ts'

const GROUPS = [
  { name: 'rack-a', explicitDedication: false },
  { name: 'rack-b', explicitDedication: false },
  { name: 'reserved', explicitDedication: true },
]

const underTest = async (): Promise<GroupedMachinesUnderTest> => {
  const cloud = new SimulatedCloud({ affinityGroups: GROUPS })
  await cloud.start()
  const { id } = cloud.addMachine({
    ...{ cluster: 'blue', name: 'w-1', type: 'worker', offering: 'small' },
    affinityGroups: ['rack-a', 'reserved'],
  })
  return {
    machines: new SimulatedMachines({ url: cloud.url, cluster: 'blue' }),
    id,
    otherOffering: 'large',
    otherSize: { cpu: 8, memoryMiB: 16_384 },
    otherGroup: 'rack-b',
    dedicatedGroup: 'reserved',
    cutOff: () => cloud.close(),
    fallSilent: () => cloud.faults.add({ count: null, effect: { kind: 'blackHole' } }),
    close: () => cloud.close(),
  }
}

machinesContract('simulated', underTest)
affinityContract('simulated', underTest)

describe('simulated machines', () => {
  let cloud: SimulatedCloud
  let machines: SimulatedMachines
  let id: string

  beforeEach(async () => {
    cloud = new SimulatedCloud({ affinityGroups: GROUPS })
    await cloud.start()
    id = cloud.addMachine({
      cluster: 'blue',
      name: 'w-1',
      type: 'worker',
      offering: 'small',
      rootDiskGiB: 50,
    }).id
    machines = new SimulatedMachines({ url: cloud.url, cluster: 'blue' })
  })

  afterEach(() => cloud.close())

  it('returns only the machines of its own cluster', async () => {
    const other = cloud.addMachine({ cluster: 'green', name: 'g-1', type: 'worker' })

    const listed = (await machines.list(signal())).machines

    expect(listed.map((machine) => machine.name)).toEqual(['w-1'])
    expect(await machines.get(other.id, signal())).toBeNull()
  })

  it('CKS-02 reports an operation on the whole cluster with the text from the cloud', async () => {
    cloud.setClusterOperation('blue', 'scaling to 5 workers')

    expect(await machines.clusterOperation(signal())).toBe('scaling to 5 workers')
  })

  it('CKS-04 refuses to resize a fixed disk, and refuses an affinity group that does not exist', async () => {
    cloud.machine(id).rootDiskFixed = 'disk offering is strictly fixed'
    const machine = await theMachine(machines, id)

    const reasons = await machines.refusals(
      aChange(machine, { offering: null, rootDiskGiB: 60, affinityGroups: ['nowhere'] }),
      signal(),
    )

    expect(reasons).toEqual([
      expect.stringContaining('disk offering is strictly fixed'),
      expect.stringContaining('nowhere'),
    ])
  })

  it('CKS-04 reads the offerings again right after a failed request', async () => {
    const machine = await theMachine(machines, id)
    const wants = { offering: 'large', rootDiskGiB: null, affinityGroups: null }
    cloud.faults.add({ call: 'offerings', count: 1, effect: { kind: 'status', status: 503 } })

    expect(await kindOf(machines.refusals(aChange(machine, wants), signal()))).toBe('unreachable')
    expect(await machines.refusals(aChange(machine, wants), signal())).toEqual([])
  })

  it('CKS-26 applies new affinity groups only when the machine starts', async () => {
    await ended(machines, await machines.stop(id, signal()))
    await ended(machines, await machines.setAffinityGroups(id, ['rack-b'], signal()))
    expect(cloud.machine(id).placement).toEqual([])

    await ended(machines, await machines.start(id, signal()))

    expect(cloud.machine(id).placement).toEqual(['rack-b'])
  })

  const answers: { effect: FaultEffect; kind: string }[] = [
    { effect: { kind: 'status', status: 400 }, kind: 'refused' },
    { effect: { kind: 'status', status: 403 }, kind: 'refused' },
    { effect: { kind: 'status', status: 409 }, kind: 'refused' },
    { effect: { kind: 'status', status: 409, code: 'OperationInProgress' }, kind: 'conflict' },
    { effect: { kind: 'status', status: 409, code: 'InsufficientCapacity' }, kind: 'capacity' },
    { effect: { kind: 'status', status: 404 }, kind: 'notFound' },
    { effect: { kind: 'status', status: 429 }, kind: 'throttled' },
    { effect: { kind: 'status', status: 500 }, kind: 'unreachable' },
    { effect: { kind: 'status', status: 503 }, kind: 'unreachable' },
    { effect: { kind: 'answerLost' }, kind: 'unreachable' },
  ]
  it.each(answers)('reports the error $kind if a stop request meets the fault $effect', async ({ effect, kind }) => {
    cloud.faults.add({ call: 'stop', count: 1, effect })

    expect(await kindOf(machines.stop(id, signal()))).toBe(kind)
  })

  it('reports how many seconds to wait if the cloud throttles a request', async () => {
    cloud.faults.add({ count: 1, effect: { kind: 'status', status: 429, retryAfterSeconds: 17 } })

    const refusal = await machines.list(signal()).catch((error: unknown) => error)

    expect(refusal).toBeInstanceOf(PortError)
    expect(refusal).toMatchObject({ kind: 'throttled', retryAfterSeconds: 17 })
  })

  it('ends a request without a response when the caller aborts it', async () => {
    cloud.faults.add({ call: 'list', count: 1, effect: { kind: 'blackHole' } })
    const caller = new AbortController()
    cloud.onRequest({ call: 'list' }, () => caller.abort(new Error('enough')), 'arrival')

    await expect(machines.list(caller.signal)).rejects.toThrow('enough')
  })

  it('reports a conflict if a machine is started while its stop is in progress', async () => {
    cloud.faults.add({ call: 'stop', count: 1, effect: { kind: 'operationNeverEnds' } })
    const operation = await machines.stop(id, signal())

    expect(await machines.operation(operation ?? '', signal())).toEqual({ kind: 'running' })
    expect(await theMachine(machines, id)).toMatchObject({
      power: 'stopping',
      operation: `stop (${operation})`,
    })
    expect(await kindOf(machines.start(id, signal()))).toBe('conflict')
  })

  it('reports how an operation ended: no capacity, failed with a message, or forgotten by the cloud', async () => {
    await ended(machines, await machines.stop(id, signal()))
    cloud.faults.add({ call: 'start', offering: 'small', count: 1, effect: { kind: 'capacity' } })
    cloud.faults.add({ call: 'start', count: 1, effect: { kind: 'operationFails', message: 'host on fire' } })
    cloud.faults.add({ call: 'start', count: 1, effect: { kind: 'operationForgotten' } })

    expect(await ended(machines, await machines.start(id, signal()))).toMatchObject({ kind: 'capacity' })
    expect(await ended(machines, await machines.start(id, signal()))).toEqual({
      kind: 'failed',
      why: 'host on fire',
    })
    expect((await theMachine(machines, id)).power).toBe('stopped')
    expect(await ended(machines, await machines.start(id, signal()))).toMatchObject({ kind: 'forgotten' })
  })

  it('refuses a machine list that contains an invalid value', async () => {
    Object.assign(cloud.machine(id), { rootDiskGiB: 'fifty' })

    expect(await kindOf(machines.list(signal()))).toBe('refused')
  })

  it('reports the power state as unknown if the cloud returns an unsupported one', async () => {
    Object.assign(cloud.machine(id), { power: 'hibernating' })

    expect((await theMachine(machines, id)).power).toBe('unknown')
  })

  it.each([
    { options: { url: 'http://127.0.0.1:1', cluster: 'blue' }, ok: true },
    { options: { url: 'ftp://127.0.0.1', cluster: 'blue' }, ok: false },
    { options: { url: 'http://127.0.0.1:1' }, ok: false },
    { options: { url: 'http://127.0.0.1:1', cluster: 'blue', token: 'x' }, ok: false },
  ])('validates the provider options: $options, valid: $ok', ({ options, ok }) => {
    expect(simulatedOptions.safeParse(options).success).toBe(ok)
  })
})
