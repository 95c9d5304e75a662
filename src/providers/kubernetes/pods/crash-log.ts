import type { PodFailure } from '../../../core/model/applications.ts'
import type { KubernetesAccess } from '../../../core/model/spec.ts'
import { PortError } from '../../../ports/errors.ts'
import { KubernetesApi } from '../client/api.ts'
import type { Answer } from '../client/call.ts'

const END = { tailLines: '30', limitBytes: '65536' }

/** Returns the end of the run that has crashed. */
export async function readCrashLog(access: KubernetesAccess, crash: PodFailure, signal: AbortSignal): Promise<string> {
  const [namespace, name] = crash.pod.split('/').map(encodeURIComponent)
  const call = { doing: `read the log of pod ${crash.pod}`, path: `/api/v1/namespaces/${namespace}/pods/${name}/log` }
  const query = { ...END, container: crash.container ?? '' }
  const api = new KubernetesApi(access)
  try {
    const read = (previous: boolean): Promise<Answer> =>
      api.call({ ...call, query: { ...query, ...(previous && { previous: 'true' }) } }, signal)
    const previous = await read(true)
    if (previous.code !== 400 && !isRemoved(previous)) return logIn(previous)
    // Until its restart, the crashed run is the current one, and the kubelet keeps no earlier one.
    const current = await read(false)
    // If the container has restarted meanwhile, the crashed run is now the previous one.
    const again = await read(true)
    return logIn(again.code === 200 && !isRemoved(again) ? again : current)
  } finally {
    await api.close()
  }
}

/** The kubelet has sent the status 200 before it finds that the container or its log is gone. */
function isRemoved({ code, text }: Answer): boolean {
  return code === 200 && /^(unable to retrieve container logs for|failed to try resolving symlinks in path) /.test(text)
}

function logIn(answer: Answer): string {
  const { code, text, status } = answer
  if (isRemoved(answer)) throw new PortError('refused', text)
  if (code !== 200) throw new PortError('refused', status?.message ?? `the API server answered with ${code}`)
  return text
}
