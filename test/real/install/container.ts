import { spawn } from 'node:child_process'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Image } from '../../../scripts/programs/image.mjs'
import type { KubeApi, KubeObject } from '../../../simulation/kube-api.ts'
import { CommandProcess } from '../../support/rollout/command.ts'
import type { RealControlPlane } from '../../support/run/parts.ts'

const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
const SERVICE_ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount'

/** Mounts the given folders, makes the root file system read-only, and then starts the program. */
const SCRIPT = `
root=$1 user=$2; shift 2
mount --bind "$root" "$root"
mkdir -p "$root/dev" "$root/proc"
mount --rbind /dev "$root/dev"
mount -t proc proc "$root/proc"
while [ "$1" != -- ]; do mkdir -p "$root$2"; mount --bind "$1" "$root$2"; shift 2; done
shift
mount -o remount,bind,ro "$root"
exec chroot --userspec="$user" "$root" "$@"
`

export interface Container {
  /** By default, the container runs the command of the image. */
  readonly command?: readonly string[]
  readonly env?: Readonly<Record<string, string>>
  /** The folders to mount. Each key is a path in the container, and its value is a folder on this machine. */
  readonly mounts?: Readonly<Record<string, string>>
}

/**
 * Runs a program from a container image without a container runtime. The program runs as the image's user, with a
 * read-only root file system and the network of this machine.
 */
export function startContainer(image: Image, { command, env = {}, mounts = {} }: Container): CommandProcess {
  const { Entrypoint, Cmd, Env, User } = image.config
  const pairs = Object.entries(mounts).flatMap(([path, folder]) => [folder, path])
  const program = command ?? [...Entrypoint, ...Cmd]
  const args = ['--mount', 'sh', '-euc', SCRIPT, 'sh', image.root, User, ...pairs, '--', ...program]
  const given = Object.fromEntries(Env.map((line) => line.split(/=(.*)/s).slice(0, 2)))
  return new CommandProcess(spawn('unshare', args, { env: { PATH, HOME: '/', ...given, ...env } }))
}

/**
 * Returns the container that a kubelet would start for this Deployment. The pod name is `NAME`, and the node name is
 * `NODE`.
 */
export async function containerOf(
  image: Image,
  deployment: KubeObject,
  kube: RealControlPlane,
  folder: string,
): Promise<Required<Container>> {
  const { namespace = '' } = deployment.metadata
  const { containers, volumes = [], serviceAccountName } = deployment.spec.template.spec
  const [{ args, env, volumeMounts = [] }] = containers
  const place: Record<string, string> = {
    'spec.nodeName': 'NODE',
    'metadata.namespace': namespace,
    'metadata.name': 'NAME',
  }
  const api = kube.api
  const mounts: Record<string, string> = {
    [SERVICE_ACCOUNT]: await written(folder, 'service-account', {
      'ca.crt': kube.access.ca,
      token: await tokenOf(api, namespace, serviceAccountName),
    }),
  }
  for (const { name, mountPath } of volumeMounts) {
    const { configMap } = volumes.find((volume: { name: string }) => volume.name === name)
    const path = `/api/v1/namespaces/${namespace}/configmaps/${configMap.name}`
    mounts[mountPath] = await written(folder, name, (await api.ok('GET', path)).data)
  }
  const server = new URL(kube.url)
  return {
    command: [...image.config.Entrypoint, ...args],
    mounts,
    env: {
      KUBERNETES_SERVICE_HOST: server.hostname,
      KUBERNETES_SERVICE_PORT: server.port,
      ...Object.fromEntries(
        env.map(({ name, value, valueFrom }: EnvVar) => [name, value ?? place[valueFrom?.fieldRef.fieldPath ?? '']]),
      ),
    },
  }
}

interface EnvVar {
  readonly name: string
  readonly value?: string
  readonly valueFrom?: { readonly fieldRef: { readonly fieldPath: string } }
}

async function tokenOf(api: KubeApi, namespace: string, name: string): Promise<string> {
  const path = `/api/v1/namespaces/${namespace}/serviceaccounts/${name}/token`
  return (await api.ok('POST', path, { spec: {} })).status.token
}

async function written(folder: string, name: string, files: Record<string, string>): Promise<string> {
  const path = join(folder, name)
  await mkdir(path)
  for (const [file, text] of Object.entries(files)) await writeFile(join(path, file), text)
  return path
}
