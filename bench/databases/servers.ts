import { type Server, service } from './objects.ts'
import type { Database } from './scenario.ts'

const PATRONI_PORT = 8008
/** The cluster has no DNS, so each etcd member has a Service with a fixed address. */
const peerAddress = (index: number | string): string => `10.96.0.1${index}`

export function serverOf(database: Database): Server {
  return database.kind === 'postgres' ? patroni(database) : etcd(database)
}

/** Keeps Patroni's defaults for replication, which is asynchronous, for its time limits, and for the label `role`. */
function patroni({ name }: Database): Server {
  const settings = {
    scope: name,
    name: '$(POD)',
    kubernetes: { labels: { database: name }, scope_label: 'database' },
    restapi: { listen: `0.0.0.0:${PATRONI_PORT}`, connect_address: `$(POD_IP):${PATRONI_PORT}` },
    // After a loss, the old primary has writes that the new one lacks. It can return only through pg_rewind.
    bootstrap: { dcs: { postgresql: { use_pg_rewind: true } } },
    postgresql: {
      listen: '0.0.0.0:5432',
      connect_address: '$(POD_IP):5432',
      data_dir: '/data/postgres',
      parameters: { unix_socket_directories: '/data' },
      authentication: { superuser: { username: 'postgres' }, replication: { username: 'replica' } },
      pg_hba: ['host all,replication all all trust'],
    },
  }
  return {
    command: 'python3 -m patroni',
    env: [{ name: 'PATRONI_CONFIGURATION', value: JSON.stringify(settings) }],
    readiness: { port: PATRONI_PORT, path: '/readiness' },
    services: [service(name, { selector: { database: name, role: 'primary' }, ports: [{ port: 5432 }] })],
  }
}

function etcd({ name, nodes }: Database): Server {
  const flags = [
    '--name=$POD --data-dir=/data/etcd',
    '--listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://$POD_IP:2379',
    `--listen-peer-urls=http://0.0.0.0:2380 --initial-advertise-peer-urls=http://${peerAddress('$INDEX')}:2380`,
    `--initial-cluster=${nodes.map((_, index) => `${name}-${index}=http://${peerAddress(index)}:2380`)}`,
  ]
  const peers = nodes.map((_, index) =>
    service(`${name}-${index}`, {
      selector: { 'statefulset.kubernetes.io/pod-name': `${name}-${index}` },
      clusterIP: peerAddress(index),
      ports: [{ port: 2380 }],
      publishNotReadyAddresses: true,
    }),
  )
  return {
    command: `etcd ${flags.join(' ')}`,
    env: [],
    readiness: { port: 2379, path: '/readyz' },
    services: [...peers, service(name, { selector: { database: name }, ports: [{ port: 2379 }] })],
  }
}
