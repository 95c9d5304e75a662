import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { isInHistory, LAST_RELEASE } from '../../compatibility/releases.ts'
import { ArgoCd } from '../../support/chart/argo-cd.ts'
import { ensureHelms, Installation, STORED } from '../../support/chart/installation.ts'
import { expectRecordsToSurvive } from '../../support/chart/life-cycle.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { waitUntil } from '../../support/wait.ts'

// The first run builds Helm.
beforeAll(ensureHelms, 1_200_000)

describeRollout('an installation of the chart', {}, (bed) => {
  // biome-ignore lint/suspicious/useExpect: the assertions are in the function that it calls.
  it.each([
    [3, 3],
    [3, 4],
    [4, 4],
  ] as const)('by Helm %i keeps its records through upgrades, rollbacks and the uninstall by Helm %i', (first, then) =>
    expectRecordsToSurvive(bed, 'current', first, then),
  )

  // biome-ignore lint/suspicious/useExpect: the assertions are in the function that it calls.
  it.for([
    [3, 3],
    [3, 4],
  ] as const)(
    'of the last release by Helm %i keeps its records through the same steps by Helm %i',
    async ([first, then], { skip }) => {
      if (!(await isInHistory(LAST_RELEASE))) skip(`the git history lacks ${LAST_RELEASE}; run git fetch --unshallow`)
      await expectRecordsToSurvive(bed, LAST_RELEASE, first, then)
    },
  )

  it.each([3, 4] as const)('by Helm %i may run the test pod, although kubectl has applied its role', async (helm) => {
    const installation = await Installation.open(bed)
    const file = `${await installation.folderOf('current')}/test-pod.yaml`
    await installation.kubectl('apply', '-f', file)
    onTestFinished(async () => {
      await installation.kubectl('delete', '-n', 'noderoll-test', 'rolebinding/noderoll-test-pod')
    })

    await installation.with('current', helm, 'install')

    const account = `--as=system:serviceaccount:${installation.namespace}:noderoll`
    expect(await installation.kubectl('auth', 'can-i', 'create', 'pods', '-n', 'noderoll-test', account)).toBe('yes')
    await installation.helm(helm, 'uninstall')
    expect(await installation.kubectl('get', '-f', file, '-o', 'name')).toMatch(/namespace.*\n.*role.*\n.*rolebinding/)
  })

  it('keeps its records through helm upgrade --force, and a new installation finds them', async () => {
    const installation = await Installation.open(bed)
    await installation.with('current', 3, 'install')
    await installation.store()

    await installation.with('current', 3, 'upgrade', '--force')
    await installation.helm(3, 'uninstall')
    await installation.with('current', 4, 'install')

    expect(await installation.stored()).toEqual(STORED)
  })

  it('by Argo CD can roll its cluster without a Lease, and keeps its records through syncs and the deletion', async () => {
    await bed.startCluster({ workers: 1 })
    const installation = await Installation.open(bed)
    const { namespace, api } = installation
    const argoCd = new ArgoCd(installation)
    await argoCd.sync('current')
    // The worker of this test has the user noderoll instead of the service account.
    const subjects = [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'noderoll' }]
    for (const binding of ['clusterrolebindings/noderoll', `namespaces/${namespace}/rolebindings/noderoll-records`])
      await api.ok('PATCH', `/apis/rbac.authorization.k8s.io/v1/${binding}`, { subjects })
    await bed.startWorker()

    const kubernetes = { ...bed.target().kubernetes, namespace }
    const end = await bed.roll({ kubernetes, rollout: false, pools: { worker: { offering: 'large' } } })
    expect(end, JSON.stringify(end)).toMatchObject({ kind: 'completed' })
    const before = await installation.stored()
    await argoCd.sync('current')
    await argoCd.sync('current', '--set', 'rbac=false')
    await argoCd.deleteApplication()

    expect(before[0]).toMatchObject({ pools: expect.stringContaining('large') })
    expect(await installation.stored()).toEqual(before)
  })

  it('does not block a drain while its workers cannot reach Temporal', async () => {
    await bed.startCluster({ workers: 2 })
    const installation = await Installation.open(bed)
    const { namespace, api } = installation
    await installation.with(
      'current',
      4,
      'install',
      '--set-json',
      'podAnnotations={"simulation.noderoll.io/never-ready":"true"}',
    )
    const pods = `/api/v1/namespaces/${namespace}/pods`
    const budget = `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets/noderoll`
    const running = async () => (await api.list(pods)).filter(({ status }) => status?.phase === 'Running')
    await waitUntil(async () => (await running()).length === 2, { for: 'the workers' })
    await waitUntil(async () => (await api.ok('GET', budget)).status?.expectedPods === 2, { for: 'the budget' })
    const name = (await running())[0]?.metadata.name

    expect((await api.call('POST', `${pods}/${name}/eviction`, { metadata: { name } })).status).toBe(201)
  })
})
