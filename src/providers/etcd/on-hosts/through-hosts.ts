import { sayNames } from '../../../core/text/lists.ts'
import { answerWithin, type Deadline, DeadlineError } from '../../../ports/deadline.ts'
import { PortError } from '../../../ports/errors.ts'
import type { Response, Server, Transport } from '../transport.ts'
import type { ControlHost, ControlHosts } from './control-hosts.ts'
import { curl } from './curl.ts'
import { apiServerEndpoint, etcdEndpoint, etcdPorts } from './endpoints.ts'
import { type HostReport, readHost } from './processes.ts'

/** Includes the login. A host that is off must not delay the check of the others for long. */
const HOST_MS = 20_000
const MOST_REASONS = 3

const NO_ETCD = 'If etcd runs on other hosts, add them to machines.etcd or etcd.hosts (docs/control-planes.md)'

class NoEtcd extends PortError {}

/** Asks each etcd member from its own host. */
export function throughHosts(hosts: ControlHosts): Transport {
  const lastUrls = new Map<string, string>()
  return {
    asksHosts: true,
    servers: async (signal) => {
      const all = await hosts(signal)
      // Find all members before asking one. Otherwise, a slow login would look like a lag of the other members.
      const reports = await Promise.all(all.map((host) => provenReport(host, signal).catch(asResult)))
      const ports = etcdPorts(reports.flatMap((one) => (one instanceof PortError ? [] : one.processes)))
      return all.map((host, index): Server => {
        const { name, aliases } = host
        const report = reports[index]
        const endpoint = report instanceof PortError ? undefined : etcdEndpoint(report?.processes ?? [], ports)
        if (endpoint !== undefined) lastUrls.set(name, endpoint.url)
        const error = report instanceof PortError ? report : new NoEtcd('unreachable', `no etcd runs on ${name}`)
        const ask: Server['ask'] = (requests, within) =>
          endpoint === undefined ? requests.map(() => Promise.reject(error)) : curl(host, endpoint, requests, within)
        return { name, aliases, url: lastUrls.get(name) ?? '', ask }
      })
    },
    whyNone: (errors) => {
      const others = errors.filter((error) => !(error instanceof NoEtcd))
      const reasons = (others.length > 0 ? others : errors).map(({ message }) => message)
      const why = sayNames(reasons, MOST_REASONS) || 'the spec lists no control-plane host'
      const hasAdvice = others.length === 0 || others.some((error) => error instanceof PortError && error.hasAdvice)
      return new PortError('unreachable', others.length > 0 ? why : `${why}. ${NO_ETCD}`, { hasAdvice })
    },
  }
}

/** Reads a path that needs no permission from the API server on a host. */
export async function askApiServer(
  hosts: ControlHosts,
  name: string,
  path: string,
  signal: Deadline,
): Promise<Response> {
  const all = await hosts(signal)
  const host = all.find((one) => one.name === name)
  if (host === undefined)
    throw new PortError(
      'notFound',
      `noderoll knows no SSH address of ${name}; add it to machines.masters or etcd.hosts`,
    )
  const endpoint = apiServerEndpoint((await provenReport(host, signal)).processes)
  if (endpoint === undefined) throw new PortError('unreachable', `no kube-apiserver runs on ${name}`)
  const ask = async (certFile: string | undefined): Promise<Response> => {
    const [response] = await Promise.all(curl(host, { ...endpoint, certFile }, [{ path }], signal))
    return response as Response
  }
  const anonymous = await ask(undefined)
  // With --anonymous-auth=false, every known user may still read these paths.
  return [401, 403].includes(anonymous.status) && endpoint.certFile ? ask(endpoint.certFile) : anonymous
}

async function provenReport(host: ControlHost, signal: Deadline): Promise<HostReport> {
  const report = await answerWithin(HOST_MS, signal, (within) => readHost(host, within)).catch((error: unknown) => {
    throw error instanceof DeadlineError ? new PortError('unreachable', `${host.name}: ${error.message}`) : error
  })
  const why = host.whyAnother(report)
  if (why !== null) throw new PortError('unreachable', why, { hasAdvice: true })
  return report
}

function asResult(error: unknown): PortError {
  if (error instanceof PortError) return error
  throw error
}
