import { readFile } from 'node:fs/promises'
import { gunzipSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { testedReleases } from '../../compatibility/releases.js'
import { beginAndKill, describeUpgrade, doneWith, expectReleased } from '../../compatibility/upgrade-bed.js'
import { aPackage, Barrier, SCRIPT_LOG } from '../../support/ssh/example-packages.js'
import { HostsBed } from '../../support/ssh/hosts-bed.js'
import { startWithPackages } from '../../support/ssh/patch-bed.js'

for (const release of testedReleases('19967ced')) {
  describeUpgrade('the current worker with tasks of the release', release, (bed) => {
    const ssh = new HostsBed(bed)

    it('CKS-24 finishes the patch of a worker that was killed in it, and installs nothing twice', async () => {
      const { repository, spec, first, second } = await startWithPackages(ssh, 'apt', aPackage('glibc', 1))
      const barrier = new Barrier('glibc')
      await repository.publish([aPackage('glibc', 2, { after: `${barrier.script}; touch /run/reboot-required` })])
      await barrier.close(first)
      const handle = await beginAndKill(bed, release, spec, (kill) => barrier.reached(first).then(kill))

      await bed.startWorker()
      await barrier.open(first)

      expect(await bed.endOf(handle)).toMatchObject(doneWith(2))
      for (const host of [first, second])
        expect([await host.run(`cat ${SCRIPT_LOG}`), host.boots]).toEqual(['glibc=2', 2])
      await expectReleased(bed)
    })

    it('knows from the files on a host that its patch is unfinished', async () => {
      const { first, roll } = await startWithPackages(ssh, 'apt', aPackage('openssl', 1))
      const fixture = new URL(`../../compatibility/fixtures/${release}-unfinished-patch.json.gz`, import.meta.url)
      const files: Record<string, string> = JSON.parse(gunzipSync(await readFile(fixture)).toString())
      for (const [path, text] of Object.entries(files)) await first.write(path, text, 0o700)
      await bed.startWorker()

      expect(await roll()).toMatchObject({ result: { outcome: 'done', done: { names: ['w-1'] } } })
    })
  })
}
