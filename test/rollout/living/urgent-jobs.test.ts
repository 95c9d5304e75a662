import { expect, it } from 'vitest'
import { hasOffering, makeChangeBad } from '../../support/open-change/bad-change.ts'
import { leftOpenBy } from '../../support/open-change/ends.ts'
import { follow, remediesOf, remedyOf } from '../../support/open-change/remedies.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { BED, Living, REBOOT, RESIZE } from './living.ts'

const STAGES = { stages: [{ nodes: 1 }, { approval: true, approvalTimeout: '1s' }] }

describeRollout('a reboot beside an open change', BED, (bed) => {
  const ops = new Living(bed)

  async function failAtFirstNode(spec: typeof RESIZE | typeof REBOOT): Promise<void> {
    await ops.start()
    ops.atStopOf('w-1', async () => bed.cluster.kubelets.script('w-1', { neverReady: true }))
    bed.expiresAt = /^verifyHealth/
    expect(await ops.run(spec), ops.said).toBe('VerifyFailed')
  }

  it.each([
    ['resize', RESIZE],
    ['reboot', REBOOT],
  ])('reboots a named node, and leaves the %s that lacks its approval as it is', async (_, spec) => {
    await ops.start()
    await ops.run({ ...spec, ...STAGES })
    const before = JSON.parse((await bed.record())?.changes ?? '')

    expect(await ops.run({ ...REBOOT, nodes: ['w-3'] }), ops.said).toBe('done')

    expect(JSON.parse((await bed.record())?.changes ?? '')).toEqual(before)
    expect([await ops.run({ ...spec, ...STAGES }), ops.stops()]).toEqual(['ApprovalTimedOut', ['w-1', 'w-3']])
  })

  it('works after a resize was cancelled before its window', async () => {
    await ops.start(2)
    const start = new Date(Date.now() + 6 * 3_600_000).toISOString().slice(11, 16)
    const handle = await ops.begin({ ...RESIZE, windows: [{ start, duration: '2h', timeZone: 'UTC' }] })
    await ops.untilHold(handle, 'window')
    await handle.signal('cancel')
    await ops.end(handle)

    expect([await ops.run({ ...REBOOT, nodes: ['w-2'] }), await ops.run(REBOOT)]).toEqual(['done', 'done'])
    expect([ops.stops(), ops.large()]).toEqual([['w-2', 'w-1', 'w-2'], 0])
  })

  it('reboots a named node after a failed resize, whose failure stays', async () => {
    await failAtFirstNode(RESIZE)
    bed.expiresAt = null
    const failure = leftOpenBy(ops.last)[0]?.failure

    expect(await ops.run({ ...REBOOT, nodes: ['w-3'] }), ops.said).toBe('done')

    expect([ops.stops(), ops.large(), await ops.cordoned()]).toEqual([['w-1', 'w-3'], 1, ['w-1']])
    expect(leftOpenBy(ops.last)).toMatchObject([{ kind: 'settings', failure }])
  })

  it('does not carry a failed reboot to a named node', async () => {
    await failAtFirstNode(REBOOT)

    expect(await ops.run({ ...REBOOT, nodes: ['w-3'] }), ops.said).toBe('VerifyFailed')
    expect(ops.stops()).not.toContain('w-3')
  })

  it.each(['undo', 'accept'] as const)('of the whole pool is refused, and works after the remedy %s', async (kind) => {
    await ops.start()
    makeChangeBad(bed, hasOffering('large'), { neverReady: true })
    bed.expiresAt = /^verifyHealth/
    await ops.run(RESIZE)
    bed.expiresAt = null
    expect(await ops.run(REBOOT)).toBe('SettingsRefused')
    expect(remediesOf(ops.last).map((one) => one.kind)).toEqual(['repair', 'skip', 'undo', 'accept'])

    const next = await follow(bed, remedyOf(ops.last, kind), RESIZE)
    if (kind === 'undo') await ops.run(next)

    expect([await ops.run(REBOOT), ops.stops().slice(-2)], ops.said).toEqual(['done', ['w-2', 'w-3']])
  })
})
