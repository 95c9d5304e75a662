import { hostname } from 'node:os'
import { expect, it } from 'vitest'
import { installPackage } from '../../../scripts/programs/installed-package.mjs'
import { isCordoned } from '../../support/rollout/batch-nodes.js'
import { describeRollout } from '../../support/rollout/describe-rollout.js'
import { freshRunner, signalJob } from '../../support/rollout/runner.js'
import { aPackage, Barrier, SCRIPT_LOG } from '../../support/ssh/example-packages.js'
import { folderWith } from '../../support/ssh/folder-with.js'
import { HostsBed } from '../../support/ssh/hosts-bed.js'
import { installPackages } from '../../support/ssh/patch-bed.js'
import { waitUntil } from '../../support/wait.js'

const JOB = ['run', '--task', 'patch', '--strict', '--yes', '--take-over-silent']

describeRollout('a CI job with the installed package', {}, (bed) => {
  it('CKS-24 finishes the patch of a killed job on a fresh runner, and patches no host twice', async () => {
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

    const next = (await runner('job-2')).start(JOB)
    const waits = () => next.stderr.includes('still runs on a host')
    await Promise.race([waitUntil(waits, { for: 'the wait for apt', timeoutMs: 240_000 }), next.ended])
    await barrier.open(second)
    const { code, stdout, stderr } = await next.ended

    const logs = await second.run('tail /var/lib/noderoll/tasks/patch/runs/*/log')
    expect(code, stdout + stderr + logs).toBe(0)
    expect(stderr).toContain(`locked by job-1 on ${hostname()} (patch 3 nodes`)
    for (const host of ssh.hosts.hosts)
      expect([await host.run(`cat ${SCRIPT_LOG}`), host.boots]).toEqual(['glibc=2', 2])
    expect((await bed.nodes()).filter(isCordoned)).toEqual([])
    expect(await bed.leaseHolder()).toBeNull()
  }, 900_000)
})
