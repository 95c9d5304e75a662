import { z } from 'zod'
import type { NodeRecord } from '../../core/model/node.ts'
import { PortError } from '../../ports/errors.ts'
import type { Recognize } from '../provider.ts'
import { CloudStackClient } from './client.ts'
import { cloudStackEnvironment } from './environment.ts'
import { type CksCluster, clusterAnswer } from './schema.ts'

/** CloudStack lists the clusters of projects separately. The id -1 means all projects. */
const SCOPES = [{}, { projectid: '-1' }]
const withProject = clusterAnswer.extend({ projectid: z.string().nullish() })

/** Finds the cluster of CloudStack's Kubernetes Service that contains these nodes. They may have no providerID. */
export const recognizeCloudStack: Recognize = async (workers, signal) => {
  if (!process.env.NODEROLL_CLOUDSTACK_URL && !workers.some(looksLikeCloudStack)) return null
  const client = new CloudStackClient(cloudStackEnvironment(process.env))
  for (const scope of SCOPES) {
    const clusters = await client.list('listKubernetesClusters', { listall: 'true', ...scope }, withProject, signal)
    const [found, another] = clusters.filter((cluster) => workers.some((node) => contains(cluster, node)))
    if (found === undefined) continue
    if (another !== undefined) {
      const why = `the CloudStack clusters ${found.id} and ${another.id} both have VMs with the names of these nodes`
      throw new PortError('refused', `${why}; write the spec by hand (docs/cloudstack.md)`)
    }
    const isUnique = clusters.filter(({ name }) => name === found.name).length === 1
    return {
      provider: 'cloudstack',
      options: {
        cluster: isUnique ? found.name : found.id,
        ...(found.projectid ? { projectId: found.projectid } : {}),
      },
      ...(isUnique ? { clusterName: found.name } : {}),
      advice: ['noderoll reads the address and the keys from the variables NODEROLL_CLOUDSTACK_*.'],
    }
  }
  return null
}

/** The Kubernetes Service ends the name of a VM with the time of its creation, in hexadecimal milliseconds. */
function looksLikeCloudStack({ providerId, name }: NodeRecord): boolean {
  return providerId === null ? /-node-1[0-9a-f]{10}$/.test(name) : /^(external-)?cloudstack(:|$)/.test(providerId)
}

function contains({ virtualmachines }: CksCluster, node: NodeRecord): boolean {
  return (virtualmachines ?? []).some(
    ({ id, name }) => node.providerId?.toLowerCase().endsWith(`/${id}`) || name?.toLowerCase() === node.name,
  )
}
