import { describe, expect, it } from 'vitest'
import { releaseDecision } from '../../../../src/core/safety/release.ts'
import { rulesOf } from '../../../../src/core/strategies/rules.ts'
import { ACTED, aWorker, CORDONED_BY_US, inGroup } from '../../../support/builders.ts'

const REIMAGE = { group: inGroup({ updatesBy: 'reimage' }) }

describe('a machine whose reimage was interrupted', () => {
  const restarted = aWorker('w-1', { machine: REIMAGE, node: { marks: ACTED, bootId: 'b2' } })

  it('VMSS-04 is reimaged again, because nothing shows that its root disk is new', () => {
    const options = { differs: false, startStopped: true }

    expect(rulesOf(restarted.need).recoveryOf(restarted, options)).toMatchObject({ kind: 'do', how: 'roll' })
    expect(rulesOf({}).recoveryOf(restarted, options)).toMatchObject({ kind: 'do', how: 'return' })
  })

  it('VMSS-04 stays cordoned at the end of the rollout, unless its reimage has not begun', () => {
    const { machine, node } = restarted
    const notBegun = aWorker('w-1', { machine: REIMAGE, node: { marks: CORDONED_BY_US } })
    if (node === null || notBegun.node === null) throw new Error('the workers have no Node')

    expect(releaseDecision(node, machine).kind).toBe('leave')
    expect(releaseDecision(notBegun.node, notBegun.machine).kind).toBe('giveBack')
  })
})
