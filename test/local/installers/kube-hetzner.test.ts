import { expect, it } from 'vitest'
import { parse } from 'yaml'
import { expectResizeAndUndo, runInit, withControlNodes } from '../../support/installers/first-user.ts'
import { KUBE_HETZNER, startK3s } from '../../support/installers/k3s-on-hetzner.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

describeRollout('a cluster of kube-hetzner, with four sizes and a dedicated server', { judgesItself: true }, (bed) => {
  it('changes only the nodes of the edited size', { timeout: 600_000 }, async () => {
    const user = await runInit(await startK3s(bed, KUBE_HETZNER))
    const servers = bed.cluster.machines.slice(0, 3).map(({ name, externalIp }) => `${name}=https://${externalIp}:6443`)

    expect(user.warnings).toMatch(/^noderoll: the spec leaves out .*: w-6 \(hrobot:\/\/321\).*\n$/)
    expect(parse(withControlNodes(user.spec)).etcd.apiServers).toEqual(servers)
    await expectResizeAndUndo(user, 'cx33', 'cx43', ['w-2', 'w-3'])
  })

  it('plans the spec of an earlier init beside a skipped server, and names the field with private addresses', async () => {
    const { commands, spec } = await runInit(await startK3s(bed, KUBE_HETZNER))
    const pools = { control: { offering: 'cx33' }, worker: { offering: ['cx23', 'cx33', 'cx43', 'cax21'] } }
    await commands.file('rollout.yaml', { ...parse(withControlNodes(spec).replace(/\.2\.(\d:6443)/g, '.1.$1')), pools })

    const { stdout } = await commands.run(['plan', '--skip-node', 'w-6', '-o', 'json'])

    expect(JSON.parse(stdout)).toMatchObject({ refusals: [], nodeCount: 3 })
    expect(stdout).toContain('But the API server reaches etcd, so check etcd.apiServers')
  })
})
