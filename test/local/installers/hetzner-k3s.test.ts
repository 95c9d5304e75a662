import { expect, it } from 'vitest'
import { parse } from 'yaml'
import { expectResizeAndUndo, runInit, withControlNodes } from '../../support/installers/first-user.ts'
import { HETZNER_K3S, startK3s } from '../../support/installers/k3s-on-hetzner.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

describeRollout('a cluster of hetzner-k3s', { judgesItself: true }, (bed) => {
  it('gets larger servers through their public addresses, and the old ones back', { timeout: 600_000 }, async () => {
    const user = await runInit(await startK3s(bed, HETZNER_K3S))
    const { stdout } = await user.commands.run(['init', '--ssh', '--file', '-'])

    expect(parse(stdout).machines.nodes).toEqual([`w-1=${bed.cluster.machines.at(-1)?.externalIp}`])
    await expectResizeAndUndo({ ...user, spec: withControlNodes(user.spec) }, 'cx23', 'cx33', Object.keys(HETZNER_K3S))
  })
})
