import { expect, it } from 'vitest'
import type { PodRecord } from '../../../src/core/model/pods.ts'
import { kuredWarnings } from '../../../src/core/safety/kured.ts'
import { aPod } from '../../support/builders.ts'

const podOf = (name: string, more: Partial<PodRecord> = {}, kind = 'DaemonSet'): PodRecord =>
  aPod({ namespace: 'ops', controller: { apiVersion: 'apps/v1', kind, name }, ...more })

it.each<[string, PodRecord[], string[]]>([
  ['its manifest, on two nodes', [podOf('kured'), podOf('kured', { nodeName: 'w-2' })], ['ops/kured']],
  ['two Helm releases', [podOf('a-kured'), podOf('b-kured')], ['ops/a-kured', 'ops/b-kured']],
  ['a renamed DaemonSet', [podOf('reboots', { labels: { 'app.kubernetes.io/name': 'kured' } })], ['ops/reboots']],
  ['a pod that can start at any time', [podOf('kured', { ready: false })], ['ops/kured']],
  ['a pod that is being removed', [podOf('kured', { terminating: true })], []],
  ['a pod without a controller', [aPod({ controller: null })], []],
  ['similar names', [podOf('kured-exporter'), podOf('sekured')], []],
  ['a Deployment with its label', [podOf('silencer', { labels: { app: 'kured' } }, 'ReplicaSet')], []],
])('the check for kured judges %s', (_, pods, daemonSets) => {
  expect(kuredWarnings(pods).map(({ subject }) => subject)).toEqual(daemonSets)
})

it('names the nodes of each installation of kured', () => {
  const [first] = kuredWarnings([
    podOf('kured', { nodeName: 'w-3' }),
    podOf('b-kured', { nodeName: 'w-2' }),
    podOf('kured'),
  ])

  expect(first?.reason.match(/w-\d/g)).toEqual(['w-1', 'w-3'])
})
