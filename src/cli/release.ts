import { styleText } from 'node:util'
import type { Command } from 'commander'
import type { Released } from '../api/activities.ts'
import type { Reader } from '../core/findings/reader.ts'
import { sayCluster } from '../core/monitoring/cluster-state.ts'
import { sayCordoned } from '../core/monitoring/shared-reasons.ts'
import { addKubeconfigOptions, targetOfKubeconfig } from './input/kubeconfig-target.ts'
import type { GlobalOptions } from './input/options.ts'
import { addSpecArgument, type FileOption, specPathOf, usesKubeconfig } from './input/spec-argument.ts'
import { readTarget } from './input/spec-file.ts'
import { changeLines, waysOn } from './output/change-text.ts'
import { paragraphs } from './output/layout.ts'
import { poolLines } from './output/progress-text.ts'
import { connectedToCluster } from './session/connected-to-cluster.ts'

interface ReleaseOptions extends GlobalOptions, FileOption {
  readonly takeOver?: string
}

const TAKE_OVER = `
The holder of the Lease is the rollout that has locked the cluster. If noderoll
cannot check the holder, make sure that this rollout no longer exists. Then
copy the holder from the error message to --take-over.`

export function addRelease(program: Command): void {
  addSpecArgument(addKubeconfigOptions(program.command('release')))
    .description('Clean up after a terminated rollout')
    .option('--take-over <holder>', 'Take the Lease of a rollout that no longer exists')
    .addHelpText('after', TAKE_OVER)
    .action(async (spec: string | undefined, _, command: Command) => {
      const { takeOver, ...options } = command.optsWithGlobals<ReleaseOptions>()
      const target = await (usesKubeconfig(spec, options)
        ? targetOfKubeconfig(options)
        : readTarget(specPathOf(spec, options), options.knownSpec))
      await connectedToCluster(target, options, async ({ noderoll, output }) => {
        const released = await noderoll.releaseCluster(target, takeOver === undefined ? {} : { takeOver })
        output.answer(released, (answer, reader) => releaseText(target.cluster, answer, reader))
      })
    })
}

/** Leaves out the last error: an interrupted rollout has stored none, so it belongs to an earlier one. */
function releaseText(cluster: string, released: Released, reader: Reader): string {
  const { givenBack, leftCordoned, state, unhealthy, openChanges = [] } = released
  return paragraphs(
    [
      styleText(state === 'Alert' ? 'yellow' : 'green', `${cluster}: cleanup complete; ${sayCluster(state)}`),
      ...unhealthy.map((why) => styleText('yellow', `not healthy: ${why}`)),
    ],
    [
      givenBack.length > 0 && `returned to service: ${givenBack.join(', ')}`,
      ...sayCordoned(leftCordoned).map((line) => styleText('yellow', line)),
    ],
    poolLines(released.pools),
    changeLines(openChanges, reader),
    waysOn(cluster, openChanges, reader),
  ).join('\n')
}
