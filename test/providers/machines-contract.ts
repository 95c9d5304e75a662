import { describe, expect, it } from 'vitest'
import type { Machine } from '../../src/core/model/machine.ts'
import type { Deadline } from '../../src/ports/deadline.ts'
import { PortError, type PortErrorKind } from '../../src/ports/errors.ts'
import type { Machines, Operation, OperationState, Power, Resize } from '../../src/ports/machines.ts'
import { aChange } from '../support/builders.ts'
import { deadline } from '../support/deadline.ts'
import { whileCollecting } from '../support/garbage.ts'
import { waitUntil } from '../support/wait.ts'

/** The provider to test, and a real or simulated cloud with one running machine. */
interface AnyMachinesUnderTest {
  readonly machines: Machines
  /** The id of a running machine that has no operation in progress. */
  readonly id: string
  /** Disconnects the provider from its cloud: from now on, no request gets a response. */
  cutOff(): Promise<void>
  /** From now on, the provider's cloud accepts every request but never responds. */
  fallSilent(): unknown
  /** From now on, requests to Kubernetes fail. Missing if the provider has no Kubernetes client. */
  readonly cutOffKubernetes?: () => void
  close(): Promise<void>
}

export interface MachinesUnderTest extends AnyMachinesUnderTest {
  /** The provider to test. The root disk of its machine can grow. */
  readonly machines: Machines & Power & Resize
  /** An offering that the machine does not have. `otherSize` is the capacity of this offering. */
  readonly otherOffering: string
  readonly otherSize: { readonly cpu: number; readonly memoryMiB: number }
}

export interface GroupedMachinesUnderTest extends MachinesUnderTest {
  /** An affinity group that does not contain the machine. */
  readonly otherGroup: string
  /** An affinity group for dedicated hardware that contains the machine. */
  readonly dedicatedGroup: string
}

/**
 * Defines the tests that every provider must pass. `create` returns a new cloud for each test. `change` sends a request
 * that changes the machine.
 */
export function anyMachinesContract(
  name: string,
  create: () => Promise<AnyMachinesUnderTest & { change(id: string, signal: Deadline): Promise<Operation> }>,
): void {
  const using = (test: (under: Awaited<ReturnType<typeof create>>) => Promise<void>) => usingOne(create, test)

  describe(`machines contract: ${name}`, () => {
    it('returns the same data for a machine in the list and on its own', () =>
      using(async ({ machines, id }) => {
        const listed = (await machines.list(signal())).machines

        const found = listed.find((machine) => machine.id === id)
        expect(found).toEqual(await machines.get(id, signal()))
        expect(found).toMatchObject({ power: 'running', operation: null })
        expect(found?.cpu).toBeGreaterThan(0)
        expect(found?.memoryMiB).toBeGreaterThan(0)
      }))

    it('B35 reads a machine while Kubernetes is down', () =>
      using(async ({ machines, id, cutOffKubernetes }) => {
        cutOffKubernetes?.()

        expect(await machines.get(id, signal())).toMatchObject({ id, power: 'running' })
      }))

    it('returns null for a machine that does not exist', () =>
      using(async ({ machines }) => {
        expect(await machines.get('no-such-machine', signal())).toBeNull()
      }))

    it('reports an operation that the cloud does not know as forgotten', () =>
      using(async ({ machines }) => {
        expect(await machines.operation('no-such-operation', signal())).toMatchObject({ kind: 'forgotten' })
      }))

    it('CKS-02 reports no cluster operation if none is in progress', () =>
      using(async ({ machines }) => {
        expect(await machines.clusterOperation(signal())).toBeNull()
      }))

    it('rejects with the caller’s abort reason, not with an error of the cloud', () =>
      using(async ({ machines, id }) => {
        const reason = new Error('no longer wanted')

        await expect(machines.get(id, deadline(AbortSignal.abort(reason)))).rejects.toBe(reason)
      }))

    it('reports the cloud as unreachable if it cannot connect', () =>
      using(async ({ machines, change, id, cutOff }) => {
        await cutOff()

        expect(await kindOf(machines.list(signal()))).toBe('unreachable')
        expect(await kindOf(machines.get(id, signal()))).toBe('unreachable')
        expect(await kindOf(change(id, signal()))).toBe('unreachable')
      }))

    it('reports the cloud as unreachable if requests get no response', () =>
      using(async ({ machines, change, id, fallSilent }) => {
        await fallSilent()
        const caller = deadline()

        const kinds = await whileCollecting(
          Promise.all([kindOf(machines.list(caller)), kindOf(machines.get(id, caller)), kindOf(change(id, caller))]),
        )

        expect(kinds).toEqual(['unreachable', 'unreachable', 'unreachable'])
      }))
  })
}

/** Defines the tests for providers that can restart machines. Includes the tests of `anyMachinesContract`. */
export function machinesContract(name: string, create: () => Promise<MachinesUnderTest>): void {
  const using = (test: (under: MachinesUnderTest) => Promise<void>) => usingOne(create, test)

  anyMachinesContract(name, async () => {
    const under = await create()
    return { ...under, change: (id, signal) => under.machines.stop(id, signal) }
  })

  describe(`machines contract: restart of ${name}`, () => {
    it('CKS-17, B35 stops a machine, changes its offering, grows its disk and starts it, all without Kubernetes', () =>
      using(async ({ machines, id, otherOffering, otherSize, cutOffKubernetes }) => {
        cutOffKubernetes?.()
        const before = await theMachine(machines, id)
        const sizeGiB = (before.rootDiskGiB ?? 0) + 10

        await ended(machines, await machines.stop(id, signal()))
        expect((await theMachine(machines, id)).power).toBe('stopped')
        await ended(machines, await machines.setOffering(id, otherOffering, signal()))
        await ended(machines, await machines.growRootDisk(id, sizeGiB, signal()))
        await ended(machines, await machines.start(id, signal()))

        expect(await theMachine(machines, id)).toEqual({
          ...before,
          ...otherSize,
          offering: otherOffering,
          ...(before.offeringId && { offeringId: expect.not.stringContaining(before.offeringId) }),
          rootDiskGiB: sizeGiB,
        })
      }))

    it('succeeds if it starts a running machine or stops a stopped machine', () =>
      using(async ({ machines, id }) => {
        expect(await ended(machines, await machines.start(id, signal()))).toEqual({ kind: 'done' })
        expect((await theMachine(machines, id)).power).toBe('running')

        await ended(machines, await machines.stop(id, signal()))
        expect(await ended(machines, await machines.stop(id, signal()))).toEqual({ kind: 'done' })
        expect((await theMachine(machines, id)).power).toBe('stopped')
      }))

    it('CKS-17 refuses to resize a running machine, and does not change it', () =>
      using(async ({ machines, id, otherOffering }) => {
        const before = await theMachine(machines, id)

        expect(await kindOf(machines.setOffering(id, otherOffering, signal()))).toBe('refused')
        expect(await kindOf(machines.growRootDisk(id, (before.rootDiskGiB ?? 0) + 10, signal()))).toBe('refused')

        expect(await theMachine(machines, id)).toEqual(before)
      }))

    it('refuses to set an offering that does not exist', () =>
      using(async ({ machines, id }) => {
        await ended(machines, await machines.stop(id, signal()))

        expect(await kindOf(machines.setOffering(id, 'no-such-offering', signal()))).toBe('refused')
      }))

    it('reports notFound if it stops a machine that does not exist', () =>
      using(async ({ machines }) => {
        expect(await kindOf(machines.stop('no-such-machine', signal()))).toBe('notFound')
      }))

    it('CKS-04 reports every reason why settings are invalid, and none for valid settings', () =>
      using(async ({ machines, id, otherOffering }) => {
        const machine = await theMachine(machines, id)
        const size = machine.rootDiskGiB ?? 0
        const fit = { offering: otherOffering, rootDiskGiB: size + 1, affinityGroups: null }
        const unfit = { offering: 'no-such-offering', rootDiskGiB: size - 1, affinityGroups: null }

        expect(await machines.refusals(aChange(machine, fit), signal())).toEqual([])
        expect(await machines.refusals(aChange(machine, unfit), signal())).toEqual([
          expect.stringContaining('no-such-offering'),
          expect.stringContaining('shrink'),
        ])
      }))
  })
}

/** Defines additional tests for providers that support affinity groups. */
export function affinityContract(name: string, create: () => Promise<GroupedMachinesUnderTest>): void {
  const using = (test: (under: GroupedMachinesUnderTest) => Promise<void>) => usingOne(create, test)

  describe(`affinity contract: ${name}`, () => {
    it('CKS-05 keeps the dedication group of a machine when its other affinity groups change', () =>
      using(async ({ machines, id, dedicatedGroup, otherGroup }) => {
        await ended(machines, await machines.stop(id, signal()))
        await ended(machines, await machines.setAffinityGroups(id, [otherGroup], signal()))

        const { affinityGroups } = await theMachine(machines, id)
        expect(Object.fromEntries(affinityGroups.map((group) => [group.name, group.explicitDedication]))).toEqual({
          [dedicatedGroup]: true,
          [otherGroup]: false,
        })
      }))

    it('CKS-05 refuses settings that contain a dedication group, and names the group', () =>
      using(async ({ machines, id, dedicatedGroup, otherGroup }) => {
        const machine = await theMachine(machines, id)
        const wants = { offering: null, rootDiskGiB: null, affinityGroups: [otherGroup, dedicatedGroup] }

        expect(await machines.refusals(aChange(machine, wants), signal())).toEqual([
          expect.stringContaining(dedicatedGroup),
        ])
      }))

    it('refuses an affinity group that does not exist, and names the group', () =>
      using(async ({ machines, id }) => {
        const machine = await theMachine(machines, id)
        const wants = { offering: null, rootDiskGiB: null, affinityGroups: ['no-such-group'] }

        expect(await machines.refusals(aChange(machine, wants), signal())).toEqual([
          expect.stringContaining('no-such-group'),
        ])
      }))

    it('CKS-17 refuses to change the affinity groups of a running machine', () =>
      using(async ({ machines, id, otherGroup }) => {
        expect(await kindOf(machines.setAffinityGroups(id, [otherGroup], signal()))).toBe('refused')
      }))
  })
}

async function usingOne<T extends AnyMachinesUnderTest>(
  create: () => Promise<T>,
  test: (under: T) => Promise<void>,
): Promise<void> {
  const under = await create()
  try {
    await test(under)
  } finally {
    await under.close()
  }
}

/** Expects the call to fail with a `PortError`, and returns the kind of the error. */
export async function kindOf(call: Promise<unknown>): Promise<PortErrorKind> {
  try {
    await call
  } catch (error) {
    if (error instanceof PortError) return error.kind
    throw error
  }
  throw new Error('the call was not refused')
}

/** Polls an accepted operation until it has ended. */
export async function ended(machines: Machines, operation: Operation): Promise<OperationState> {
  if (operation === null) return { kind: 'done' }
  return await waitUntil(
    async () => {
      const state = await machines.operation(operation, signal())
      return state.kind === 'running' ? null : state
    },
    { for: `operation ${operation} to end`, everyMs: 5 },
  )
}

export async function theMachine(machines: Machines, id: string): Promise<Machine> {
  const machine = await machines.get(id, signal())
  if (machine === null) throw new Error(`machine ${id} does not exist`)
  return machine
}

export function signal(): Deadline {
  return deadline(AbortSignal.timeout(30_000))
}
