import { hostname } from 'node:os'
import { expect, it } from 'vitest'
import { installPackage } from '../../../scripts/programs/installed-package.mjs'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { freshRunner, signalJob } from '../../support/rollout/runner.ts'
import { aPackage, Barrier, SCRIPT_LOG } from '../../support/ssh/example-packages.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { installPackages } from '../../support/ssh/patch-bed.ts'
import { waitUntil } from '../../support/wait.ts'

const JOB = ['run', '--task', 'patch', '--strict', '--yes', '--take-over-silent']
const EACH_HOST_ONCE = Array(3).fill({ installed: 'glibc=2', boots: 2 })

describeRollout('a CI job with the installed package', {}, (bed) => {
  async function killDuringTask() {
    const installed = process.env.NODEROLL_TEST_INSTALLED ?? (await installPackage(await folderWith({})))
    const ssh = new HostsBed(bed)
    await ssh.start({ nodes: ['w-1', 'w-2', 'w-3'] })
    const { repository, second, spec } = await installPackages(ssh, 'apt', aPackage('glibc', 1))
    const barrier = new Barrier('glibc')
    await repository.publish([aPackage('glibc', 2, { after: `${barrier.script}; touch /run/reboot-required` })])
    await barrier.close(second)
    const runner = (USER: string) =>
      freshRunner({ ...spec, task: undefined }, { ...ssh.hosts.environment, USER }, installed)

    const lost = await runner('job-1')
    const killed = lost.start(JOB)
    await Promise.race([barrier.reached(second), killed.ended])
    expect(killed.stdout, killed.stderr).toContain('started')
    await signalJob(lost, killed, 'SIGKILL')
    expect(isCordoned(await bed.node('w-2'))).toBe(true)

    /** Starts the next job, and calls `endWait` once that job says what it waits for. */
    async function finish(wait: string, endWait: () => Promise<unknown>) {
      const next = (await runner('job-2')).start(JOB)
      await Promise.race([waitUntil(() => next.stderr.includes(wait), { for: wait, timeoutMs: 240_000 }), next.ended])
      await endWait()
      const { code, stdout, stderr } = await next.ended

      const logs = await second.run('tail /var/lib/noderoll/tasks/patch/runs/*/log')
      expect(code, stdout + stderr + logs).toBe(0)
      expect(stderr).toContain(`locked by job-1 on ${hostname()} (patch 3 nodes`)
      expect((await bed.nodes()).filter(isCordoned)).toEqual([])
      expect(await bed.leaseHolder()).toBeNull()
      return Promise.all(
        ssh.hosts.hosts.map(async (host) => ({ installed: await host.run(`cat ${SCRIPT_LOG}`), boots: host.boots })),
      )
    }
    return { barrier, second, finish }
  }

  it('CKS-24 finishes the patch of a killed job on a fresh runner, and patches no host twice', async () => {
    const { barrier, second, finish } = await killDuringTask()

    expect(await finish('still runs on a host', () => barrier.open(second))).toEqual(EACH_HOST_ONCE)
  }, 900_000)

  it('waits for a host whose reboot takes longer than the takeover', async () => {
    const { barrier, second, finish } = await killDuringTask()
    await barrier.open(second)
    await waitUntil(() => second.run('ls /var/lib/noderoll/tasks/patch/runs/apply-*/exit'), { for: 'the end of apply' })
    // A host that cannot say whether it needs a reboot would get another one.
    await second.write('/usr/bin/needrestart', '#!/bin/sh\necho NEEDRESTART-KSTA: 1\n', 0o755)
    await second.shutDown()

    expect(await finish('waiting for w-2', () => second.boot())).toEqual(EACH_HOST_ONCE)
  }, 900_000)
})
