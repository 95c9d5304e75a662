import { expect, it } from 'vitest'
import { sayEnd } from '../../support/open-change/ends.ts'
import { networkVolume } from '../../support/operators/operator.ts'
import { podsOf } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { Incidents, RESIZE } from '../../support/rollout/incidents.ts'
import { variants } from '../../support/run/variants.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('pods that share a disk', { judgesItself: true }, (bed) => {
  const scene = new Incidents(bed)
  const allowedOn = (...values: string[]): object => {
    const nodeSelectorTerms = [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values }] }]
    return { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } } }
  }

  it.each([['a changed', ['w-3']], ...variants<[string, string[]]>(['an unchanged', []])])(
    'name the disk and its holder, if one of them waits on %s node',
    async (_, changed) => {
      const { kubelets } = await bed.startCluster({ workers: 3 })
      const { api } = bed.kube
      const [disk] = await networkVolume(api, 'disk')
      const [files] = await networkVolume(api, 'files', 'ReadWriteMany')
      const volumes = [{ ...files, name: 'files' }, disk]
      await scene.run('StatefulSet', 'manager', ['w-1'], { volumes, ...allowedOn('w-1', 'w-2') })
      await scene.run('StatefulSet', 'scanner', ['w-1'], { volumes, ...allowedOn('w-1', 'w-3') })
      await bed.startWorker()
      for (const node of changed) await bed.roll({ ...RESIZE, nodes: [node] })
      kubelets.script('w-3', { cannotStartPods: true })

      const rollout = bed.roll({ ...RESIZE, nodes: ['w-1'], workloads: { timeout: '10s' } })
      const { metadata } = await waitUntil(
        async () => (await podsOf(api, 'scanner')).find(({ spec }) => spec.nodeName === 'w-3'),
        { for: 'the new pod' },
      )
      // The event can name a pod that has ended since, because Kubernetes sends it only once.
      await api.ok('POST', '/api/v1/namespaces/default/events', {
        metadata: { name: metadata.uid },
        involvedObject: { kind: 'Pod', namespace: 'default', name: metadata.name, uid: metadata.uid },
        ...{ type: 'Warning', reason: 'FailedAttachVolume' },
        message: 'Multi-Attach error for volume "disk" Volume is already used by pod(s) an-old-pod',
      })
      const said = sayEnd(await rollout)
      expect(said).toContain('Down now: default/scanner.')
      expect(said).toMatch(/Why: .*pod default\/manager-0 on w-2 holds its ReadWriteOnce volume disk/)
      expect(said).not.toContain('Cordoned')
      expect(said).toMatch(/Next: run pod default\/scanner-0 on w-2/)
    },
  )
})
