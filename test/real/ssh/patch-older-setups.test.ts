import { dirname } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { run } from '../../../scripts/cache.mjs'
import { exitCodeOfPlan } from '../../../src/cli/input/plan-options.ts'
import { NoderollClient } from '../../../src/client/noderoll-client.ts'
import { grantNoderoll } from '../../support/kubernetes/bed.ts'
import { warningsOf } from '../../support/plan-sentences.ts'
import { podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { startWithPackages } from '../../support/ssh/patch-bed.ts'
import { waitUntil } from '../../support/wait.ts'

const ROLE = '/apis/rbac.authorization.k8s.io/v1/namespaces/kube-system/roles/noderoll-records'
const LAST_PATCH = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/noderoll-last-patch'

describeRollout('the recipe patch in a cluster with older setups', {}, (bed) => {
  it('warns of kured and of automatic updates on its nodes, and still passes --strict', async () => {
    const { repository, second, spec } = await startWithPackages(new HostsBed(bed), 'apt', aPackage('openssl', 1))
    await repository.publish([aPackage('openssl', 2)])
    await runWorkload(bed.kube.api, 'DaemonSet', 'kured', { on: 'w-2' })
    await second.write('/etc/apt/apt.conf.d/20auto-upgrades', 'APT::Periodic::Unattended-Upgrade "1";\n')
    await second.run(
      'ln -sf true /usr/bin/unattended-upgrade; systemctl unmask apt-daily-upgrade.timer; systemctl enable apt-daily-upgrade.timer',
    )
    await bed.startWorker()
    const noderoll = new NoderollClient(bed)

    const plan = await noderoll.planRollout(spec)
    expect(warningsOf(plan)).toContainEqual(expect.stringContaining('kured runs on w-2,'))
    expect(warningsOf(plan)).toContainEqual(expect.stringContaining('w-2: unattended-upgrades installs'))
    expect(exitCodeOfPlan(plan, { strict: true })).toBe(0)
    expect(warningsOf(await noderoll.planRollout({ ...spec, nodes: ['w-1'] })).join()).not.toMatch(/kured|unattended/)

    const [advice = 'false'] = /kubectl patch .*/.exec(warningsOf(plan).join('\n')) ?? []
    const env = {
      PATH: dirname(bed.kube.kubectl),
      HOME: await folderWith({}),
      KUBECONFIG: await bed.kube.kubeconfigFile('admin'),
    }
    await run('/bin/sh', ['-c', advice], { env })
    await waitUntil(async () => (await podsOf(bed.kube.api, 'kured')).length === 0, { for: 'the end of kured' })
    expect(warningsOf(await noderoll.planRollout(spec)).join()).not.toContain('kured')
  })

  it('stores its time also in a month without updates, and only warns if an older role forbids that', async () => {
    const { api } = bed.kube
    const { roll } = await startWithPackages(new HostsBed(bed), 'apt', aPackage('openssl', 1))
    await bed.startWorker()
    const startedAt = Date.now()
    await roll()
    const { spec: stored } = await api.ok('GET', LAST_PATCH)
    expect(Date.parse(stored.renewTime)).toBeGreaterThan(startedAt)

    const { rules } = await api.ok<{ rules: object[] }>('GET', ROLE)
    onTestFinished(() => grantNoderoll(bed.kube))
    await api.ok('PATCH', ROLE, { rules: rules.map((rule) => ({ ...rule, resourceNames: ['noderoll'] })) })

    const warnings = expect.arrayContaining([expect.stringMatching(/NoderollPatchOverdue.*Apply the current/)])
    expect(await roll()).toMatchObject({ result: { outcome: 'done', warnings } })
    expect((await api.ok('GET', LAST_PATCH)).spec).toEqual(stored)
  })
})
