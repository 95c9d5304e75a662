import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { run } from '../../scripts/cache.mjs'
import { unpackPackages } from '../../scripts/programs/host-packages.mjs'
import { POD_CHECKS } from '../../src/core/model/test-pod.ts'
import { probesOf } from '../../src/core/offer/pod-checks.ts'
import { testPodManifest } from '../../src/providers/kubernetes/test-pod/manifest.ts'
import { stateOf } from '../../src/providers/kubernetes/test-pod/report.ts'

const NETWORK = fileURLToPath(new URL('../support/recipes/pod-network.mjs', import.meta.url))
const [SERVICE, POD, OTHER_POD, RESOLVER] = ['127.0.0.10', '127.0.0.11', '127.0.0.12', '127.0.0.53']
const all = (habit: string) => ({ [SERVICE]: habit, [POD]: habit, [OTHER_POD]: habit, [RESOLVER]: habit })
const GOOD = all('knows')
/** The token bucket drops each packet that is larger than its burst, and tells no sender. */
const DROP_LARGE_PACKETS =
  '"$0/bin/ip" link set lo mtu 1500; tc qdisc add dev lo root tbf rate 1gbit burst 1300 limit 1mb'
/** With a plain file as /dev/null, nc would read and send what wget has written to it. */
const MOUNTS = 'mount --rbind /proc "$0/proc"; mount --bind /dev/null "$0/dev/null"'
let folder: string

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'noderoll-busybox-'))
  await unpackPackages(['busybox-static'], folder, () => undefined)
}, 600_000)
afterAll(() => rm(folder, { recursive: true, force: true }))

/** Runs the command of the real manifest in a root folder that has only busybox. */
async function failedChecks(servers: object, { only = '', port = '443', setUp = 'true', proxy = '' } = {}) {
  const root = await mkdtemp(join(folder, 'root-'))
  for (const name of ['bin', 'dev', 'etc', 'proc']) await mkdir(join(root, name))
  await run(join(folder, 'usr/bin/busybox'), ['--install', join(root, 'bin')])
  await writeFile(join(root, 'etc/resolv.conf'), `nameserver ${only || RESOLVER}\n`)
  await writeFile(join(root, 'dev/null'), '')
  const dns = {
    service: only || SERVICE,
    pods: [POD, OTHER_POD].map((one) => ({ node: 'w-2', address: only || one, ageSeconds: 600 })),
  }
  const image = 'registry.example:5000/busybox'
  const place = { namespace: 'default', node: 'w-1', subject: 'w-1' }
  const manifest = testPodManifest(place, { image, probes: probesOf(POD_CHECKS, 'w-1', dns, image) })
  const [{ command, args }] = JSON.parse(JSON.stringify(manifest)).spec.containers
  const isolated = ['--net', '--mount', 'sh', '-ec', `"$0/bin/ip" link set lo up; ${setUp}; ${MOUNTS}; exec "$@"`, root]
  const env = { PATH: '/bin:/usr/sbin', KUBERNETES_SERVICE_HOST: only || '127.0.0.1', KUBERNETES_SERVICE_PORT: port }
  await run(
    'unshare',
    [...isolated, process.execPath, NETWORK, JSON.stringify(servers), 'chroot', root, ...command, ...args],
    { env: { ...env, ...(proxy && { http_proxy: proxy }) } },
  )
  const terminated = { message: await readFile(join(root, 'dev/termination-log'), 'utf8') }
  const state = stateOf({ status: { containerStatuses: [{ name: 'test', state: { terminated } }] } })
  return state.kind === 'reported' ? POD_CHECKS.filter((check) => !state.passed.includes(check)) : state
}

it.concurrent.each([
  ['a cluster with another domain', GOOD, {}, []],
  ['IPv6', { '::1': 'knows' }, { only: '::1' }, []],
  ['one dead DNS pod', { ...GOOD, [POD]: 'is silent' }, {}, []],
  ['unknown names', all('knows nothing'), {}, ['registry']],
  ['refusals', all('refuses'), {}, ['registry']],
  ['a resolver without its upstream', { ...GOOD, [RESOLVER]: 'fails' }, {}, ['registry']],
  ['a blocked overlay', { ...all('is silent'), [RESOLVER]: 'knows' }, {}, ['dns', 'pod', 'mtu']],
  ['a silent resolver', { ...GOOD, [RESOLVER]: 'is silent' }, {}, ['resolver', 'registry']],
  ['a path that drops large packets', GOOD, { setUp: DROP_LARGE_PACKETS }, ['mtu']],
  ['an interface with a smaller MTU', GOOD, { setUp: '"$0/bin/ip" link set lo mtu 1280' }, []],
  ['DNS pods without metrics', all('has no metrics'), {}, ['mtu']],
  ['a proxy in the environment', GOOD, { proxy: 'http://127.0.0.1:3128' }, []],
  ['closed ports', {}, { port: '444' }, ['dns', 'pod', 'mtu', 'api', 'resolver', 'registry']],
])("the test pod's script in Debian's busybox reports %s", async (_, servers, options, failed) => {
  expect(await failedChecks(servers, options)).toEqual(failed)
})

it('gives nc no program to run, which security tools report as a reverse shell', async () => {
  const script = await readFile(new URL('../../recipes/test-pod.sh', import.meta.url), 'utf8')

  expect(script).toMatch(/\bnc /)
  expect(script).not.toMatch(/\bnc .* (-e|-c|--exec|--sh-exec) /)
})
