import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { answer } from '../../support/proxy.ts'
import { PODS, podsOf } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf } from '../../support/rollout/jobs.ts'
import { fewestAvailable, readyAfter } from '../../support/rollout/placed-pods.ts'
import { addOperatorPod, controller, onlyOn, REBOOT } from '../../support/rollout/tied-pods.ts'
import { serving, setReady } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

/** As in the pods of KubeVirt. */
const LAUNCHER = { restartPolicy: 'Never', readinessGates: [{ conditionType: 'example.com/vm-runs' }] }

describeRollout('a rollout with the pods of operators', { proxy: true }, (bed) => {
  const azure = new ScaleSetBed(bed)

  it('stops at the first node whose virtual machine does not start again', async () => {
    await bed.startCluster({ workers: 3 })
    const { api } = bed.kube
    // Each node has one VM that cannot migrate. After a reboot of its node, this VM no longer starts.
    let isSlow = false
    const stop = controller(async () => {
      for (const node of ['w-1', 'w-2', 'w-3']) {
        const owner = { apiVersion: 'kubevirt.io/v1', kind: 'VirtualMachineInstance', name: `store-${node}` }
        const spec = { ...LAUNCHER, ...onlyOn(node) }
        await addOperatorPod(bed, { app: 'vm', name: `launcher-${node}`, owner, isSlow, spec })
      }
    })
    await waitUntil(async () => (await serving(api, 'vm')).length === 3, { for: 'the VMs' })
    isSlow = true
    await bed.startWorker()
    bed.expiresAt = /awaitWorkloads: .*launcher-w-1 on w-1/

    const end = await bed.roll(REBOOT)

    await stop()
    expect({ end: end.kind, runningVms: (await serving(api, 'vm')).length }).toEqual({ end: 'failed', runningVms: 2 })
  })

  it('lets a virtual machine migrate, and gives no advice that prevents this', async () => {
    await bed.startCluster({ workers: 2 })
    const { api } = bed.kube
    const owner = { apiVersion: 'kubevirt.io/v1', kind: 'VirtualMachineInstance', name: 'guest' }
    const launch = (name: string, spec = {}) =>
      addOperatorPod(bed, { app: 'vm', name, owner, spec: { ...LAUNCHER, ...spec } })
    await launch('launcher-0', { nodeName: 'w-1' })
    await waitUntil(async () => (await serving(api, 'vm')).length === 1, { for: 'the VM' })
    // The webhook denies the eviction and starts a migration. The old pod then ends by itself.
    let [moves, isAsked] = [0, false]
    const message = 'admission webhook "vm.example.com" denied the request: the VM is migrating'
    bed.proxy.on({ method: 'POST', path: /\/eviction/ }, ({ path }) => {
      if (!path.includes(`/launcher-${moves}/`)) return undefined
      isAsked = true
      return answer(429, { kind: 'Status', apiVersion: 'v1', status: 'Failure', code: 429, message })
    })
    const stop = controller(async () => {
      if (!isAsked) return
      await launch(`launcher-${moves + 1}`)
      await waitUntil(async () => (await serving(api, 'vm')).length === 2, { for: 'the target of the migration' })
      const ended = { status: { phase: 'Succeeded', conditions: [{ type: 'Ready', status: 'False' }] } }
      await api.ok('PATCH', `${PODS}/launcher-${moves}/status`, ended)
      ;[moves, isAsked] = [moves + 1, false]
    })
    const fewest = await fewestAvailable(bed, 'vm')
    await bed.startWorker()

    const plan = await planOf(bed, bed.spec(REBOOT))
    const end = await bed.roll(REBOOT)

    await stop()
    expect({ end: end.kind, moves, fewest: fewest() }).toEqual({ end: 'completed', moves: 2, fewest: 1 })
    expect(plan.impact?.join()).not.toContain('drain.waitCompleted')
  })

  it('stops at the first node on which the ingress pod of an OpenKruise DaemonSet fails', async () => {
    await bed.startCluster({ workers: 3 })
    const { api } = bed.kube
    const owner = { apiVersion: 'apps.kruise.io/v1alpha1', kind: 'DaemonSet', name: 'ingress' }
    const boots = new Map((await bed.nodes()).map(({ metadata, status }) => [metadata.name, status.nodeInfo.bootID]))
    const stop = controller(async () => {
      for (const {
        metadata: { name },
        status,
      } of await bed.nodes()) {
        const spec = { ...onlyOn(name), tolerations: [{ operator: 'Exists' }] }
        await addOperatorPod(bed, { app: 'ingress', name: `ingress-${name}`, owner, spec })
        if (bed.acts().some((act) => act.endsWith(name)) || status.nodeInfo.bootID !== boots.get(name))
          await setReady(api, 'ingress', false, name)
      }
    })
    await waitUntil(async () => (await serving(api, 'ingress')).length === 3, { for: 'the ingress pods' })
    await bed.startWorker()
    bed.expiresAt = /awaitWorkloads: .*ingress-w-1 on w-1/

    const end = await bed.roll({ ...REBOOT, verify: { settle: '2s' } })

    await stop()
    expect({ end: end.kind, ready: (await serving(api, 'ingress')).length }).toEqual({ end: 'failed', ready: 2 })
  })

  it('keeps a pod of an OpenKruise DaemonSet Ready while it replaces the ingress nodes', async () => {
    await azure.startScaleSets({ workers: { capacity: 2 } })
    const { api } = bed.kube
    const owner = { apiVersion: 'apps.kruise.io/v1alpha1', kind: 'DaemonSet', name: 'ingress' }
    let isSlow = false
    const stop = controller(async () => {
      const names = azure.nodeNames()
      for (const name of names) {
        const spec = { ...onlyOn(name), tolerations: [{ operator: 'Exists' }] }
        await addOperatorPod(bed, { app: 'ingress', name: `ingress-${name}`, owner, isSlow, spec })
      }
      for (const { metadata } of await podsOf(api, 'ingress'))
        if (!names.includes(metadata.name.slice('ingress-'.length)))
          await api.call('DELETE', `${PODS}/${metadata.name}`)
    })
    await waitUntil(async () => (await serving(api, 'ingress')).length === 2, { for: 'the ingress pods' })
    isSlow = true
    readyAfter(bed, 'ingress', 5_000)
    const fewest = await fewestAvailable(bed, 'ingress')
    useNewImage(azure)
    await bed.startWorker()

    const end = await bed.endOf(await bed.start(azure.spec({ pools: { worker: {} } })))

    await stop()
    expect({ end: end.kind, hadBackend: fewest() > 0 }).toEqual({ end: 'completed', hadBackend: true })
  })
})
