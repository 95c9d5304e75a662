import { randomUUID } from 'node:crypto'
import type { SimulatedMachine, SimulatedOffering } from '../simulation/cloud/cloud-state.ts'
import type { NewObject } from './store-in-etcd.ts'

const NODE_INFO = {
  machineID: '',
  systemUUID: '',
  kernelVersion: '6.8.0-1021-cloud',
  osImage: 'Ubuntu 24.04.2 LTS',
  containerRuntimeVersion: 'containerd://2.1.0',
  kubeletVersion: 'v1.36.0',
  kubeProxyVersion: '',
  operatingSystem: 'linux',
  architecture: 'amd64',
}

export function sizeOf({ cpu, memoryMiB }: SimulatedOffering): object {
  const capacity = { cpu: String(cpu), memory: `${memoryMiB * 1024}Ki`, pods: '110', 'ephemeral-storage': '64000000Ki' }
  return { capacity, allocatable: capacity }
}

export function conditions(isReady: boolean): unknown {
  const at = new Date().toISOString()
  const times = { lastHeartbeatTime: at, lastTransitionTime: at }
  const pressures = ['Memory', 'Disk', 'PID'].map((resource) => ({
    type: `${resource}Pressure`,
    status: 'False',
    reason: `KubeletHasNo${resource}Pressure`,
    message: `kubelet has no ${resource.toLowerCase()} pressure`,
    ...times,
  }))
  const reason = isReady ? 'KubeletReady' : 'KubeletNotReady'
  const ready = { type: 'Ready', status: isReady ? 'True' : 'False', reason, message: reason, ...times }
  return [...pressures, ready]
}

/**
 * Makes a Node of 15 to 20 kB, the usual size in managed clusters: 50 images, and the labels and annotations of
 * several controllers.
 */
export function realNode({ name, providerId, ip }: SimulatedMachine, offering: SimulatedOffering): NewObject {
  const digest = '0123456789abcdef'.repeat(4)
  const labels = Object.fromEntries(
    Array.from({ length: 18 }, (_, n) => [`node.example.com/label-${n}`, `value-${n}-of-${name}`]),
  )
  const annotations = Object.fromEntries(
    Array.from({ length: 8 }, (_, n) => [`controller-${n}.example.com/state`, JSON.stringify({ name, digest })]),
  )
  const images = Array.from({ length: 50 }, (_, n) => ({
    names: [
      `registry.example.com/team-${n}/image-${n}@sha256:${digest}`,
      `registry.example.com/team-${n}/image-${n}:v1.${n}`,
    ],
    sizeBytes: 100_000_000 + n,
  }))
  return {
    metadata: { name, labels: { ...labels, 'kubernetes.io/hostname': name }, annotations },
    spec: { providerID: providerId },
    status: {
      addresses: [{ type: 'InternalIP', address: ip }],
      ...sizeOf(offering),
      nodeInfo: { ...NODE_INFO, bootID: randomUUID() },
      conditions: conditions(true),
      images,
    },
  }
}
