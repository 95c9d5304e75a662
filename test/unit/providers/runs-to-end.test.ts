import { expect, it } from 'vitest'
import { podRecord, readPod } from '../../../src/providers/kubernetes/pods/pod-record.ts'

const probed = (name: string): object => ({ name, readinessProbe: { tcpSocket: { port: 80 } } })

it.each<[string, string, object, boolean]>([
  ['a virtual machine', 'VirtualMachineInstance', { readinessGates: [{ conditionType: 'runs' }] }, false],
  ['the member of an operator', 'EtcdCluster', { containers: [probed('etcd')] }, false],
  ['a member with a sidecar', 'RayCluster', { containers: [probed('ray'), { name: 'autoscaler' }] }, false],
  ['a Job with a probe', 'Job', { containers: [probed('main')] }, true],
  ['a training job with a probe', 'MPIJob', { containers: [probed('worker')] }, true],
  ['a build with a database as its sidecar', 'TaskRun', { containers: [{ name: 'step' }, probed('db')] }, true],
  ['a job in a service mesh', 'Workflow', { containers: [probed('istio-proxy'), { name: 'main' }] }, true],
])('whether a pod without restarts is a job: %s', (_, kind, spec, isJob) => {
  const metadata = { name: 'pod', ownerReferences: [{ kind, name: 'owner', controller: true }] }

  expect(podRecord(readPod({ metadata, spec: { restartPolicy: 'Never', ...spec } }), 0).runsToEnd === true).toBe(isJob)
})
