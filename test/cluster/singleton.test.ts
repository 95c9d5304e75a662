// A program without a probe or a writable volume, which ends if another copy has its lock.
import { expect, it } from 'vitest'
import { ensurePostgresImage, POSTGRES_IMAGE } from '../../scripts/programs/postgres-images.mjs'
import { openDatabaseBed, SHARED_FOLDER } from '../support/cluster/database-bed.ts'

/** A read-only file stands in for a lock elsewhere, such as a replication slot or the session of a bot. */
const PROGRAM = `
import fcntl, os, signal, time
for one in (signal.SIGINT, signal.SIGTERM): signal.signal(one, lambda *_: os._exit(0))
time.sleep(8)
fcntl.flock(os.open('/lock', os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
time.sleep(1e6)`

it('stops at a program that cannot run twice, and finishes after the printed patch', async () => {
  const { cluster, noderoll, specOfResize } = await openDatabaseBed(['w-1', 'w-2'])
  await cluster.importImage(await ensurePostgresImage())
  await cluster.client.run(`install -m 644 /dev/null ${SHARED_FOLDER}/lock`)
  const volumeMounts = [{ name: 'lock', mountPath: '/lock', readOnly: true }]
  const container = { image: POSTGRES_IMAGE, args: ['python3', '-c', PROGRAM], readinessProbe: undefined, volumeMounts }
  const pod = { volumes: [{ name: 'lock', hostPath: { path: `${SHARED_FOLDER}/lock` } }] }
  await cluster.kubectl('cordon', 'w-2')
  await cluster.deploy([{ name: 'bot', replicas: 1, startSeconds: 0, container, pod }])
  const spec = await specOfResize()
  // Its own rolling update works.
  await cluster.kubectl('rollout', 'restart', 'deployment/bot')
  await cluster.kubectl('rollout', 'status', 'deployment/bot', '--timeout=1m')
  await cluster.kubectl('uncordon', 'w-2')
  await cluster.untilNodesAcceptPods()

  const stop = await noderoll.roll({ ...spec, drain: { ...spec.drain, timeout: '100s' } })
  // A bad change looks the same, so the patch is among the other ways.
  const ways = await noderoll.run(['status', '--verbose'], spec)
  // The printed kubeconfig has only the worker's rights, so the test uses its own.
  const [, words = '', patch = ''] = /kubectl --kubeconfig .* (patch deployment bot .*) '(.*)'/.exec(ways.output) ?? []
  expect([stop.code, patch], stop.output + ways.output).toEqual([1, expect.stringContaining('Recreate')])
  await cluster.kubectl(...words.split(' '), patch)
  const retry = await noderoll.roll(spec)

  expect(retry.code, retry.output).toBe(0)
  expect(await cluster.kubectl('get', 'deployment', 'bot')).toContain('1/1')
})
