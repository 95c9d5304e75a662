import { expect, it } from 'vitest'
import { LAST_RELEASE } from '../../compatibility/releases.ts'
import {
  beginAndKill,
  describeUpgrade,
  doneWith,
  endAfterHandOver,
  expectReleased,
  handedOver,
  PATIENT,
} from '../../compatibility/upgrade-bed.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { waitUntil } from '../../support/wait.ts'

for (const release of ['28dbdbb5', LAST_RELEASE] as const)
  describeUpgrade('the current worker with hosts of the release', release, (bed) => {
    const ssh = new HostsBed(bed)

    it('KTRW-05, CKS-24 continues from the state on the hosts, and restarts no service twice', async () => {
      const healthy = '/run/healthy'
      await ssh.start({ nodes: ['w-1', 'w-2'] })
      await ssh.release.install({
        nodes: { kubelet: { version: '1', health: { command: `test -e ${healthy}`, timeout: 200 } } },
      })
      const isRestarted = async (): Promise<boolean> => (await ssh.starts('kubelet', ['w-1']))[0] === 1
      const handle = await beginAndKill(bed, release, ssh.spec(PATIENT), (kill) =>
        waitUntil(isRestarted, { for: 'the restart of the kubelet', timeoutMs: 180_000, everyMs: 500 }).then(kill),
      )
      for (const host of ssh.hosts.hosts) await host.run(`touch ${healthy}`)

      await bed.startWorker()

      expect(await endAfterHandOver(bed, handle)).toMatchObject(handedOver('w-1'))
      expect(await ssh.roll(PATIENT)).toMatchObject(doneWith(1))
      expect(await ssh.starts('kubelet')).toEqual([1, 1])
      await expectReleased(bed)
    })
  })
