import { expect, it } from 'vitest'
import { mustCheckBefore } from '../../../../src/core/strategies/services/restart-check.ts'

it.each([
  ['the first service', 'kube-scheduler', false, true],
  ['etcd', 'etcd', false, false],
  ['an API server', 'kube-apiserver', false, false],
  ['a service that noderoll does not know', 'my-proxy', false, false],
  ['a service that disturbs pods', 'kube-proxy', true, false],
])('KTRW-08 noderoll checks the cluster before it restarts %s', (_, name, needsDrain, isFirst) => {
  expect(mustCheckBefore({ name, needsDrain }, isFirst)).toBe(true)
})

it.each(['kube-scheduler', 'kubelet'])(
  'noderoll checks the cluster only once for %s and the services before it',
  (name) => {
    expect(mustCheckBefore({ name, needsDrain: false }, false)).toBe(false)
  },
)
