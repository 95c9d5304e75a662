import { expect, it } from 'vitest'
import { sayEnd } from '../support/open-change/ends.ts'
import { addAksSafeguards } from '../support/platforms/policies.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { allowDrain, cordonedNodes, drainSpec, nodesOf, startTwoPools } from '../support/rollout/drain-shell.ts'
import { place } from '../support/rollout/placed-pods.ts'
import { allowTestPod } from '../support/rollout/test-pod-role.ts'

const PROBE = { tcpSocket: { port: 80 } }
const resources = { requests: { cpu: '100m', memory: '100Mi' } }
const containers = [
  { name: 'main', image: 'registry.example/web:1', readinessProbe: PROBE, livenessProbe: PROBE, resources },
]

describeRollout("a move under AKS's safeguards, which refuse each taint", {}, (bed) => {
  it('stops at a bad pool, returns the old nodes, and says how to move the failing pod back', async () => {
    await startTwoPools(bed)
    await Promise.all([bed.startWorker(), allowDrain(bed), allowTestPod(bed)])
    await place(bed, 'web', { on: ['w-1', 'w-2'], startMs: 0, spec: { containers } })
    for (const node of ['w-3', 'w-4']) bed.cluster.kubelets.script(node, { failingApps: ['web'] })
    await addAksSafeguards(bed.kube.api)
    const spec = { ...drainSpec(bed, { selector: 'pool=old', to: 'pool=new' }), workloads: { timeout: '10s' } }

    const end = await bed.endOf(await bed.start(spec))

    expect(end, sayEnd(end)).toMatchObject({ type: 'WorkloadsUnhealthy' })
    expect(sayEnd(end)).toContain('kubectl cordon w-3 w-4')
    expect([await cordonedNodes(bed), await nodesOf(bed, 'web')]).toEqual([
      [],
      expect.arrayContaining([expect.stringMatching(/w-[12]/)]),
    ])
  })
})
