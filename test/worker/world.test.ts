import { randomUUID } from 'node:crypto'
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { parse, stringify } from 'yaml'
import type { Access } from '../../src/core/access/access.ts'
import type { KubernetesAccess, Target } from '../../src/core/model/spec.ts'
import { createWorld, type OpenWorld } from '../../src/worker/world.ts'
import { deadline } from '../support/deadline.ts'
import { grantNoderoll, portError } from '../support/kubernetes/bed.ts'
import { type StandIn, standIn } from '../support/kubernetes/stand-in.ts'
import { EXECUTIONS } from '../support/rollout/drain-bed.ts'
import { type RealControlPlane, realControlPlane } from '../support/run/parts.ts'
import { freePort } from '../support/run/ports.ts'

let kube: RealControlPlane
/** A server on an internal address, which noderoll must not access. */
let internal: StandIn
let folder: string
const worlds: OpenWorld[] = []

beforeAll(async () => {
  kube = await realControlPlane()
  await grantNoderoll(kube)
  internal = await standIn((_, outgoing) => outgoing.end('db-password=hunter2'))
  folder = await mkdtemp(join(tmpdir(), 'noderoll-world-'))
})
afterAll(async () => {
  for (const world of worlds) await world.close()
  await internal.stop()
  await rm(folder, { recursive: true })
  kube.close()
})

function open(access: Access): OpenWorld {
  const world = createWorld(EXECUTIONS, access)
  worlds.push(world)
  return world
}

function kubeconfig(path: string, endpoints: string[] = []): KubernetesAccess {
  return { kind: 'kubeconfig', path, context: null, endpoints, namespace: 'kube-system' }
}

const AZURE = { subscriptionId: randomUUID(), resourceGroup: 'prod' }

function target(changes: Partial<Target>): Target {
  return {
    cluster: 'prod',
    kubernetes: { kind: 'inCluster', endpoints: [], namespace: 'kube-system' },
    machines: { provider: 'azure-vm', options: AZURE },
    etcd: null,
    ...changes,
  }
}

describe('the credentials of a kubeconfig', () => {
  /**
   * Returns a kubeconfig with the URL of an API server that is down. noderoll then tries the endpoints in the spec. The
   * tests check whether noderoll sends the bearer token to these endpoints.
   */
  async function withServerDown(): Promise<string> {
    return await kube.kubeconfigFile('noderoll', `https://127.0.0.1:${await freePort()}`)
  }

  it('NotAllowed are not sent to an API server that only the spec names', async () => {
    const path = await withServerDown()
    const start = await kube.audit.mark()

    const connecting = open({ kubeconfigs: [path] }).connect(target({ kubernetes: kubeconfig(path, [kube.url]) }))

    await expect(connecting).rejects.toEqual(portError('refused', new RegExp(`endpoints: \\[${kube.url}\\]$`)))
    await kube.audit.settled()
    expect(await kube.audit.since(start, { user: 'noderoll' })).toEqual([])
  })

  it('are sent to an API server that the access file lists', async () => {
    const path = await withServerDown()
    const start = await kube.audit.mark()
    const world = open({ kubeconfigs: [path], endpoints: [kube.url] })

    const { records } = await world.connect(target({ kubernetes: kubeconfig(path, [kube.url]) }))
    await records.lease(deadline())

    await kube.audit.settled()
    expect(await kube.audit.since(start, { user: 'noderoll' })).not.toEqual([])
  })

  it('are allowed for another API server in the kubeconfig only if it has the same CA', async () => {
    const path = join(folder, 'two-servers')
    const config = parse(kube.kubeconfig('noderoll'))
    const [{ cluster }] = config.clusters
    config.clusters.push(
      { name: 'second', cluster: { ...cluster, server: 'https://10.0.0.2:6443' } },
      { name: 'foreign', cluster: { server: 'https://10.0.0.3:6443' } },
    )
    await writeFile(path, stringify(config))
    const world = open({ kubeconfigs: [path] })
    const problems = (server: string) => world.checkTarget(target({ kubernetes: kubeconfig(path, [server]) }))

    expect(problems('https://10.0.0.2:6443')).toEqual([])
    expect(problems('https://10.0.0.3:6443')).toMatchObject([{ where: 'kubernetes.endpoints' }])
  })
})

describe('files that a spec names', () => {
  it('InvalidSpec are refused if the access file does not list them', async () => {
    const foreign = await kube.kubeconfigFile('noderoll')
    const world = open({ kubeconfigs: [folder] })
    await symlink(foreign, join(folder, 'link'))

    for (const path of ['/dev/zero', foreign, join(folder, 'link'), `${folder}/../${foreign.slice(5)}`]) {
      expect(world.checkTarget(target({ kubernetes: kubeconfig(path) }))).toMatchObject([
        { where: 'kubernetes.kubeconfig' },
      ])
    }
  })

  it('are read only if they are regular files, even in a listed folder', async () => {
    const devices = target({
      kubernetes: kubeconfig('/dev/zero'),
      etcd: { provider: 'etcd', options: { members: [`a=${internal.url}`], caFile: '/dev/zero' } },
    })
    const world = open({ kubeconfigs: ['/dev'], files: ['/dev'], etcd: [internal.url] })
    const { records, controlPlane } = await world.connect(devices)

    await expect(records.lease(deadline())).rejects.toEqual(portError('refused', /must be a regular file/))
    expect(await controlPlane?.members(deadline())).toMatchObject({
      why: expect.stringMatching(/is not a regular file/),
    })
  })

  it('are allowed if the access file lists a symbolic link to the same file', async () => {
    const path = await kube.kubeconfigFile('noderoll')
    const mounted = join(folder, 'mounted')
    await symlink(path, mounted)

    const problems = open({ kubeconfigs: [mounted] }).checkTarget(target({ kubernetes: kubeconfig(path) }))

    expect(problems).toEqual([])
  })
})

describe('URLs that a spec names', () => {
  it('InvalidSpec get requests only if the access file lists them, and errors do not quote their responses', async () => {
    const simulated = { provider: 'simulated', options: { url: internal.url, cluster: 'prod' } }
    const etcd = { provider: 'etcd', options: { members: [`a=${internal.url}`] } }

    for (const named of [{ machines: simulated }, { etcd: simulated }, { etcd }]) {
      await expect(open({}).connect(target(named))).rejects.toEqual(
        portError('refused', /this worker is not allowed to use/),
      )
    }
    expect(internal.requests).toEqual([])

    const world = open({ etcd: [internal.url], urls: [internal.url] })
    const { machines, controlPlane } = await world.connect(target({ machines: simulated, etcd }))
    const said = [
      String(await machines.list(deadline()).catch((error: unknown) => error)),
      JSON.stringify(await controlPlane?.members(deadline())),
    ]
    expect(internal.requests).not.toEqual([])
    expect(said.join()).not.toContain('hunter2')
  })

  it('InvalidSpec are refused for an etcd member if they contain a path', () => {
    const members = [`a=${internal.url}\\v1\\config?x=`]
    const world = open({ etcd: [internal.url] })

    expect(world.checkTarget(target({ etcd: { provider: 'etcd', options: { members } } }))).toContainEqual(
      expect.objectContaining({ where: 'etcd.members.0', what: expect.stringContaining('must be name=') }),
    )
  })

  it('cannot redirect noderoll to another URL', async () => {
    const redirecting = await standIn((_, outgoing) =>
      outgoing.writeHead(302, { location: `${internal.url}/secret` }).end(),
    )
    const simulated = { provider: 'simulated', options: { url: redirecting.url, cluster: 'prod' } }
    const { machines } = await open({ urls: [redirecting.url] }).connect(target({ machines: simulated }))

    await expect(machines.list(deadline())).rejects.toEqual(portError('refused', /302/))

    expect(internal.requests).not.toContainEqual(expect.objectContaining({ path: '/secret' }))
    await redirecting.stop()
  })
})

it.each(['constructor', 'toString', '__proto__', 'nimbus'])(
  'InvalidSpec the worker refuses a spec with the unknown provider %s',
  async (provider) => {
    const asked = target({ machines: { provider, options: {} }, etcd: { provider, options: {} } })
    const world = open({})

    expect(world.checkTarget(asked)).toMatchObject([
      { where: 'machines.provider', what: `${provider} is not a valid provider` },
      { where: 'etcd.provider' },
    ])
    await expect(world.connect(asked)).rejects.toEqual(portError('refused', /is not a valid provider/))
  },
)

describe('the SSH addresses in the section etcd', () => {
  const options = { hosts: ['c-1=gateway.test:2222', 'c-2=[fd00::2]', 'c-3'], jump: 'admin@jump.test' }
  const listed = target({ etcd: { provider: 'ssh', options } })

  it('InvalidSpec must be in the access file', () => {
    const line = 'sshHosts: [gateway.test:2222, "[fd00::2]:22", c-3:22, jump.test:22]'

    expect(open({}).checkTarget(listed)).toMatchObject([
      { where: 'etcd.hosts, etcd.jump', fix: expect.stringContaining(line) },
    ])
    expect(open(parse(line)).checkTarget(listed)).toEqual([])
  })

  it('need no entry if noderoll takes them from the Nodes', () => {
    expect(open({}).checkTarget(target({ etcd: { provider: 'ssh', options: { user: 'cloud' } } }))).toEqual([])
  })
})
