import { serverName } from '../../../core/model/batch.ts'
import { taskOf } from '../../../core/model/task.ts'
import { versionLike } from '../../../core/tasks/versions.ts'
import { defineStep } from '../../run/define-step.ts'
import { timeLimit, waitFor } from '../../run/wait.ts'

/** An exit code proves no upgrade. Only the versions that the running programs report do. */
export const awaitVersions = defineStep<'awaitVersions'>(
  { does: 'verify', refusedAs: 'VerifyFailed', events: { failedAs: 'NoderollVerifyFailed' } },
  async ({ spec, node }, { connections: { cluster, controlPlane }, attempt }) => {
    const wanted = taskOf(spec).kubernetesVersion
    const lacking = (what: string, text: string | null | undefined): string[] => {
      const version = versionLike(wanted, text)
      return version === wanted ? [] : [`${what} reports ${version ?? 'no version'}`]
    }
    const ofKubelet = async (): Promise<string[]> =>
      node.node === null ? [] : lacking('the kubelet', (await cluster.node(node.node, attempt.signal))?.kubeletVersion)
    const ofApiServer = async (): Promise<string[]> =>
      node.type !== 'control' || controlPlane?.apiServerVersion === undefined
        ? []
        : lacking('its API server', await controlPlane.apiServerVersion(serverName(node), attempt.signal))
    await waitFor<true>(attempt, {
      slowestSeconds: 2,
      limit: timeLimit(
        spec.limits.verifySeconds,
        'verify.timeout',
        'VerifyFailed',
        `the host did not run Kubernetes ${wanted}`,
      ),
      look: async () => {
        const why = (await Promise.all([ofKubelet(), ofApiServer()])).flat()
        return why.length === 0 ? { done: true } : { why }
      },
    })
  },
)
