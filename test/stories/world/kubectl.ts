import { BUDGETS } from '../../support/operators/operator.ts'
import type { World } from './world.ts'

const PODS = '/api/v1/namespaces/default/pods'
const CRON_JOBS = '/apis/batch/v1/namespaces/default/cronjobs'

/** Takes `key=value`, or `key-`. */
function labelPatch(word: string): object {
  const [key = '', value = null] = word.replace(/-$/, '').split('=')
  return { metadata: { labels: { [key]: value } } }
}

/** Runs a command of noderoll's advice. */
export async function kubectl(world: World, [verb, ...words]: readonly string[]): Promise<void> {
  const [kind = '', name] = words[0]?.includes('/') ? words[0].split('/') : words
  const path = `${{ pdb: BUDGETS, pod: PODS, cronjob: CRON_JOBS }[kind] ?? `/apis/apps/v1/namespaces/default/${kind}s`}/${name}`
  if (verb === 'cordon' || verb === 'uncordon')
    for (const node of words) await world.machine(node).setCordon(verb === 'cordon')
  else if (verb === 'label') await world.api.call('PATCH', `/api/v1/nodes/${name}`, labelPatch(words.at(-1) ?? ''))
  else if (verb === 'patch') await world.api.call('PATCH', path, JSON.parse(words.at(-1) ?? ''))
  else if (verb === 'delete') await world.api.call('DELETE', path)
  else if (verb === 'rollout' && kind === 'undo') world.app(name?.split('/')[1]).rollBack()
  else throw new Error(`stories cannot run kubectl ${verb}`)
}
