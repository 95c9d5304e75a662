import { expect, it } from 'vitest'
import type { EtcdMember, EtcdView, Health } from '../../../src/core/model/etcd.ts'
import { hasSilentServer, sayRebooting, sayStarting } from '../../../src/core/monitoring/restart-waits.ts'
import { PortError, type PortErrorKind } from '../../../src/ports/errors.ts'
import { machineOf } from '../../../src/providers/ssh/host-machine.ts'

function unreadHost(kind: PortErrorKind, why: string): ReturnType<typeof machineOf> {
  const found = {
    host: { name: 'w-1' },
    services: [],
    unlisted: [],
    versions: new Map(),
    error: new PortError(kind, why),
  }
  return machineOf(...([found, 'worker', {}] as unknown as Parameters<typeof machineOf>))
}

it.each<[string, PortErrorKind, string, number, string | null]>([
  ['is silent for a minute', 'unreachable', 'Connection refused', 60, 'the host is rebooting'],
  ['stays silent', 'unreachable', 'No route', 180, 'the host is not back from its reboot: No route'],
  ['has a new host key', 'refused', 'its host key has changed', 20, null],
])('says whether a host is only rebooting if it %s', (_, kind, why, seconds, shown) => {
  expect(sayRebooting(unreadHost(kind, why), seconds * 1000)).toBe(shown)
})

it('gives a control plane three minutes to start', () => {
  expect([179_000, 180_000].map(sayStarting)).toEqual(['its control plane is starting', null])
})

const etcdWith = (name: string, health: EtcdMember['health']): EtcdView => ({
  kind: 'members',
  members: [{ id: '1', name, health, learner: false, caughtUp: true, behind: 0, leader: false, alarms: [] }],
})

it.each<[string, EtcdView | null, Health | null, boolean]>([
  ['its API server does not respond', null, { kind: 'unknown', why: 'connection refused' }, true],
  ['its API server reports a fault', null, { kind: 'notOk', why: '/readyz returned 500' }, false],
  ['no etcd member responds', { kind: 'unknown', why: 'connection refused' }, null, true],
  ['its etcd member does not respond', etcdWith('c-1', 'unknown'), { kind: 'ok' }, true],
  ['its etcd member reports a fault', etcdWith('c-1', 'unhealthy'), { kind: 'ok' }, false],
  ['another etcd member does not respond', etcdWith('c-2', 'unknown'), { kind: 'ok' }, false],
])('says whether a server of a node is silent if %s', (_, etcd, apiServer, isSilent) => {
  expect(hasSilentServer('c-1', etcd, apiServer)).toBe(isSilent)
})
