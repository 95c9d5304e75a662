import { printableLine } from '../../../core/text/printable.ts'
import type { Deadline } from '../../../ports/deadline.ts'
import { PortError } from '../../../ports/errors.ts'
import type { Shell } from '../../../ports/shell.ts'
import type { Request, Response } from '../transport.ts'
import type { Endpoint } from './endpoints.ts'
import { FILE_OF } from './processes.ts'

const READ_MS = 5_000

/**
 * Sends requests one after another, and ends at the first that gets no response. It trusts the CA of the server, or
 * else the server's own certificate. It uses neither a proxy nor a `.curlrc`.
 */
const CURL = `${FILE_OF}
command -v curl >/dev/null || { echo 'curl is missing, but noderoll needs it to check etcd and the API server; install curl' >&2; exit 1; }
pid=$1 url=$2 listens=$3 ca=$(file_of "$4") own=$(file_of "$5") cert=$(file_of "$6") key=$(file_of "$7")
shift 7
while [ $# -gt 0 ]; do
  for trusted in "\${ca:-$own}" "$own"; do
    code=0
    answer=$(curl -q -sS --globoff --http1.1 --noproxy '*' --connect-to "::$listens" --max-time "$3" \\
      \${trusted:+--cacert "$trusted"} \${cert:+--cert "$cert" --key "$key"} \${2:+--data-raw "$2"} \\
      -w '\\n%{http_code}' --url "$url$1" 2>&1 </dev/null) || code=$?
    [ $code = 60 ] || break
  done
  printf '%s\\n--- exit code %s\\n' "$answer" $code
  [ $code = 0 ] || break
  shift 3
done
`

/** Sends requests from a host to one of its servers, so that no key leaves the host. Returns a promise for each. */
export function curl(
  shell: Shell,
  endpoint: Endpoint,
  requests: readonly Request[],
  signal: Deadline,
): Promise<Response>[] {
  const { pid, url, listens, port, caFile, serverCertFile, certFile, keyFile } = endpoint
  const files = [caFile, serverCertFile, certFile, keyFile].map((path) => path ?? '')
  const each = requests.flatMap(({ path, body, deadlineMs = READ_MS }) => [
    path,
    body === undefined ? '' : JSON.stringify(body),
    String(deadlineMs / 1000),
  ])
  const output = shell.read(CURL, [pid, url, `${listens}:${port}`, ...files, ...each], signal)
  return requests.map(async ({ path }, index) => {
    const answers = [...(await output).matchAll(/(.*?)\n--- exit code (\d+)\n/gs)]
    const [, said = '', code] = answers[index] ?? answers.at(-1) ?? []
    const where = `${url}${path} on ${shell.name}`
    const [, text, status] = /^(.*)\n(\d{3})$/s.exec(said) ?? []
    if (code === '0' && text !== undefined) return { url: where, status: Number(status), text }
    const why = /^curl: .*/m.exec(said)?.[0] ?? `curl ended with exit code ${code}`
    throw new PortError('unreachable', `${where}: ${printableLine(why).slice(0, 200)}`)
  })
}
