import { expect, it } from 'vitest'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { BED, Living, REBOOT } from './living.ts'

describeRollout('a node with the condition MaintenanceInProgress', BED, (bed) => {
  const ops = new Living(bed)

  async function announce(node: string, status: 'True' | 'False'): Promise<void> {
    const [path, type] = [`/api/v1/nodes/${node}`, 'MaintenanceInProgress']
    const others = (await ops.api.ok('GET', path)).status.conditions.filter(
      (one: { type: string }) => one.type !== type,
    )
    await ops.api.ok('PATCH', `${path}/status`, { status: { conditions: [...others, { type, status }] } })
  }

  it('holds the rollout until it is skipped, and gets its turn after the maintenance', async () => {
    await ops.start()
    await announce('w-2', 'True')
    bed.expiresAt = /^preflight/

    expect([await ops.run(REBOOT), ops.stops()]).toEqual(['PreflightFailed', []])
    expect(ops.said).toContain('w-2 is being taken down by another tool (condition MaintenanceInProgress)')

    bed.expiresAt = null
    expect([await ops.run({ ...REBOOT, skipNodes: ['w-2'] }), ops.stops()], ops.said).toEqual(['done', ['w-1', 'w-3']])

    await announce('w-2', 'False')
    expect([await ops.run({ ...REBOOT, nodes: ['w-2'] }), ops.stops().at(-1)], ops.said).toEqual(['done', 'w-2'])
  })
})
