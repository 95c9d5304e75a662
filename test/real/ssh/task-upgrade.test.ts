import { readFile } from 'node:fs/promises'
import { gunzipSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { DEFAULT_KERNEL } from '../../../simulation/hosts/boot-loader.ts'
import type { SimulatedHost } from '../../../simulation/hosts/simulated-hosts.ts'
import { releasesFrom, testedReleases } from '../../compatibility/releases.ts'
import {
  beginAndKill,
  describeUpgrade,
  doneWith,
  endAfterHandOver,
  expectReleased,
  handedOver,
  killWorker,
  startWorkerOf,
} from '../../compatibility/upgrade-bed.ts'
import { itBeforeRelease } from '../../support/run/variants.ts'
import { aKernel, installKernel } from '../../support/ssh/example-kernels.ts'
import { aPackage, Barrier, SCRIPT_LOG } from '../../support/ssh/example-packages.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { startWithPackages } from '../../support/ssh/patch-bed.ts'

async function restoreFiles(host: SimulatedHost, name: string): Promise<void> {
  const fixture = new URL(`../../compatibility/fixtures/${name}.json.gz`, import.meta.url)
  const files: Record<string, string> = JSON.parse(gunzipSync(await readFile(fixture)).toString())
  for (const [path, text] of Object.entries(files)) await host.write(path, text, 0o700)
}

for (const release of testedReleases('19967ced')) {
  describeUpgrade('the current worker with tasks of the release', release, (bed) => {
    const ssh = new HostsBed(bed)

    itBeforeRelease(
      'CKS-24 finishes the patch of a worker that was killed in it, and installs nothing twice',
      async () => {
        const { repository, spec, first, second } = await startWithPackages(ssh, 'apt', aPackage('glibc', 1))
        const barrier = new Barrier('glibc')
        await repository.publish([aPackage('glibc', 2, { after: `${barrier.script}; touch /run/reboot-required` })])
        await barrier.close(first)
        const handle = await beginAndKill(bed, release, spec, (kill) => barrier.reached(first).then(kill))

        await bed.startWorker()
        await barrier.open(first)

        expect(await endAfterHandOver(bed, handle)).toMatchObject(handedOver('w-1'))
        expect(await bed.endOf(await bed.start(spec))).toMatchObject(doneWith(1))
        for (const host of [first, second])
          expect([await host.run(`cat ${SCRIPT_LOG}`), host.boots]).toEqual(['glibc=2', 2])
        await expectReleased(bed)
      },
    )

    it('knows from the files on a host that its patch is unfinished', async () => {
      const { first, roll } = await startWithPackages(ssh, 'apt', aPackage('openssl', 1))
      await restoreFiles(first, `${release}-unfinished-patch`)
      await bed.startWorker()

      expect(await roll()).toMatchObject({ result: { outcome: 'done', done: { names: ['w-1'] } } })
    })

    if (!releasesFrom('e556e665').includes(release)) return

    it('does not change a patched host that runs its pinned kernel', async () => {
      const { repository, first, roll } = await startWithPackages(ssh, 'apt', aPackage('openssl', 1))
      await repository.publish(aKernel('apt', 1))
      await installKernel(first, 'apt', 4)
      await repository.publish(aKernel('apt', 2))
      await first.run(`uname -r >${DEFAULT_KERNEL}; apt-get -q update; apt-get -q -y dist-upgrade`)
      await restoreFiles(first, `${release}-pinned-kernel`)
      await bed.startWorker()

      expect(await roll()).toMatchObject({ result: { done: { count: 0 } } })
    })

    if (!releasesFrom('f5479211').includes(release)) return

    itBeforeRelease('goes back to a package whose file the release has kept', async () => {
      const { repository, first, roll } = await startWithPackages(ssh, 'apt', aPackage('openssl', 1))
      await repository.publish([aPackage('openssl', 2)])
      const old = await startWorkerOf(bed, release)
      expect(await roll()).toMatchObject(doneWith(2))
      await killWorker(bed, old)
      await first.run('rm -f /var/cache/apt/archives/*.deb')
      await repository.publish([aPackage('openssl', 3, { after: 'exit 1' })])
      await bed.startWorker()

      const [printed = 'false'] = JSON.stringify(await roll()).match(/[\w/]+revert-packages/) ?? []
      await first.run(printed)

      expect(await repository.installedOn(first)).toBe('openssl=2')
    })
  })
}
