import { expect, it, onTestFinished } from 'vitest'
import { expectResizeAndUndo, runInit, withControlNodes } from '../../support/installers/first-user.ts'
import { startKubespray } from '../../support/installers/kubespray.ts'
import { LowestCount } from '../../support/ssh/hosted-control-plane.ts'

it('CKS-13 resizes a cluster of Kubespray, but not beside a dead member', { timeout: 1_200_000 }, async () => {
  const { hosts, ...installed } = await startKubespray()
  const user = await runInit(installed)
  const members = new LowestCount(
    hosts.hosts.map(({ address }) => address),
    2379,
  )
  onTestFinished(async () => void (await members.stop()))

  await hosts.host('c-2').run('systemctl stop etcd')
  await user.commands.file('rollout.yaml', `${user.spec}preflight: { timeout: 5s }\n`)
  const { code, stdout, stderr } = await user.commands.run(['run', '--yes', '--reboot', '--node', 'w-1'])
  expect([code, stdout + stderr]).toEqual([1, expect.stringContaining('etcd needs 2 of 3 voters')])
  expect(hosts.host('w-1').boots).toBe(1)

  await hosts.host('c-2').run('systemctl start etcd')
  await expectResizeAndUndo({ ...user, spec: withControlNodes(user.spec) }, 'cx23', 'cx33', ['c-1', 'c-2', 'w-1'])
  expect(await members.stop()).toBe(2)
})
