import { describe, expect, it } from 'vitest'
import { podRecord, readPod } from '../../../src/providers/kubernetes/pods/pod-record.ts'

const record = (fields: object) => podRecord(readPod({ metadata: { name: 'web' }, ...fields }), 0)
const wants = (cpu: string) => ({ resources: { requests: { cpu } } })
const SIDECAR = { ...wants('1'), restartPolicy: 'Always' }

describe('the requests of a pod', () => {
  it.each([
    ['two containers and the overhead', { containers: [wants('500m'), wants('1')], overhead: { cpu: '250m' } }, 1.75],
    ['a large init container', { containers: [wants('1')], initContainers: [wants('3'), SIDECAR] }, 3],
    ['an init container after a sidecar', { containers: [wants('1')], initContainers: [SIDECAR, wants('3')] }, 4],
    ['a sidecar', { containers: [wants('1')], initContainers: [SIDECAR] }, 2],
    ['requests for the whole pod', { containers: [wants('1')], ...wants('2') }, 2],
  ])('%s', (_, spec, cpu) => {
    expect(record({ spec }).requests.cpu).toBe(cpu)
  })
})

describe('why a pod is not Ready', () => {
  const waits = (reason: string, ended?: string) => [
    { state: { waiting: { reason } }, lastState: ended ? { terminated: { reason: ended, message: 'log' } } : {} },
  ]
  const unscheduled = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: '0/3 nodes.' }

  it.each([
    ['no node', { conditions: [unscheduled] }, 'Unschedulable: 0/3 nodes', false],
    ['no sandbox', { containerStatuses: waits('ContainerCreating') }, 'ContainerCreating', false],
    ['a crash', { containerStatuses: waits('CrashLoopBackOff', 'Error') }, 'CrashLoopBackOff', true],
    ['a broken runtime', { containerStatuses: waits('RunContainerError', 'StartError') }, 'RunContainerError', false],
    [
      'an init container',
      { initContainerStatuses: waits('ErrImagePull'), containerStatuses: waits('PodInitializing') },
      'ErrImagePull',
      false,
    ],
  ])('%s', (_, status, whyNotReady, hasStarted) => {
    expect(record({ status })).toMatchObject({ whyNotReady, hasStarted })
  })
})
