import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { freePort } from '../run/ports.ts'

export interface ServerSettings {
  readonly port: number
  readonly persistence: object
  readonly tls?: object
  readonly dynamicConfig?: Readonly<Record<string, unknown>>
}

/** Writes the configuration of Temporal's own server into a folder, and returns the arguments that start it. */
export async function configureServer(folder: string, settings: ServerSettings): Promise<string[]> {
  const { port, persistence, tls } = settings
  // A test must not ask the internet for a newer version.
  const dynamic = Object.entries({ 'frontend.enableServerVersionCheck': false, ...settings.dynamicConfig })
  const filepath = join(folder, 'dynamic.yaml')
  await writeFile(filepath, JSON.stringify(Object.fromEntries(dynamic.map(([key, value]) => [key, [{ value }]]))))
  const services: Record<string, object> = {}
  for (const name of ['frontend', 'history', 'matching', 'worker']) {
    const grpcPort = name === 'frontend' ? port : await freePort()
    services[name] = { rpc: { grpcPort, membershipPort: await freePort(), bindOnLocalHost: true } }
  }
  const config = {
    log: { stdout: true, level: 'warn' },
    persistence,
    global: { membership: { broadcastAddress: '127.0.0.1' }, tls },
    services,
    clusterMetadata: {
      failoverVersionIncrement: 10,
      masterClusterName: 'active',
      currentClusterName: 'active',
      clusterInformation: { active: { enabled: true, initialFailoverVersion: 1, rpcAddress: `127.0.0.1:${port}` } },
    },
    dynamicConfigClient: { filepath, pollInterval: '60s' },
  }
  await writeFile(join(folder, 'server.yaml'), JSON.stringify(config))
  return ['--root', folder, '--config', '.', '--env', 'server', '--allow-no-auth', 'start']
}
