import type { ClusterNodes } from '../../core/model/member.ts'
import type { ApiVersions } from '../../core/model/task.ts'
import type { Step } from '../run/define-step.ts'

export async function readApiVersions({ connections, attempt }: Step, { members }: ClusterNodes): Promise<ApiVersions> {
  const { controlPlane, cluster } = connections
  const ask = async (name: string): Promise<[string, string][]> => {
    const version = await controlPlane?.apiServerVersion?.(name, attempt.signal)
    return version ? [[name, version]] : []
  }
  const [any, ...own] = await Promise.all([
    cluster.serverVersion(attempt.signal),
    ...members.filter(({ type }) => type === 'control').map(({ machine }) => ask(machine.name)),
  ])
  return { any, own: new Map(own.flat()) }
}
