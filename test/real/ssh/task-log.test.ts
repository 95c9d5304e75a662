import { expect, it } from 'vitest'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { commandsFor } from '../../support/rollout/run-commands.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { OwnTask } from '../../support/ssh/own-task.ts'

describeRollout('the log of a failed task', {}, (bed) => {
  const ssh = new HostsBed(bed)

  it('reaches the output of a script only on request', async () => {
    await ssh.start({ nodes: ['w-1', 'w-2'] })
    const task = await OwnTask.create(ssh, { check: 'echo "the token is hunter2" >&2; exit 3' })
    const commands = await commandsFor(task.spec(), ssh.hosts.environment)

    const ends = [await commands.run(['run', '--yes']), await commands.run(['run', '--yes', '--task-log'])]

    expect(ends.map(({ code, stdout, stderr }) => [code, (stdout + stderr).includes('hunter2')])).toEqual([
      [3, false],
      [3, true],
    ])
  })
})
