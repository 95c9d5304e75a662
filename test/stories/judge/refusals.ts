import type { Story } from '../story.ts'
import type { RunningApp } from '../world/app.ts'
import type { World } from '../world/world.ts'
import { namesStoreAtItsLimit } from './stores.ts'

/** True if the story has what noderoll says that it refuses. */
export function isRightRefusal(said: string, world: World): boolean {
  const { story } = world
  const { network, apps } = story
  const cannotTest = network?.policy !== undefined || network?.image === 'refused' || network?.image === 'hangs'
  return (
    namesStoreAtItsLimit(said, world) ||
    [...world.apps.values()].some((app) => said.includes(`budget default/${app.name} `) && blocksForEver(app)) ||
    apps.some(({ name, denied }) => denied && said.includes(`default/${name} will not get an evicted pod back`)) ||
    namesLostMajority(said, world) ||
    (isolatesTestPod(story) && /reaches nothing/.test(said)) ||
    (cannotTest && /no test pod can run|cannot test the network/.test(said)) ||
    (story.keepsData === true && /would lose the data/.test(said)) ||
    (apps.some(({ volume }) => volume) && /can write to .* because the drain changes the grace period/.test(said)) ||
    apps.some(({ name, onlyOn }) => onlyOn && new RegExp(`/${name} can run only on .* down together`).test(said))
  )
}

/** Its PDB needs all its pods, or a pod that cannot return before the drain of its only node has ended. */
function blocksForEver({ given: { budget, minAvailable, pinnedTo }, replicas }: RunningApp): boolean {
  const needed = budget ? replicas - 1 : (minAvailable ?? 0)
  return needed > 0 && (needed >= replicas || pinnedTo !== undefined)
}

/** Each named control node must be alive, and the others that live must be no majority. */
function namesLostMajority(said: string, { story, machines }: World): boolean {
  const named = /etcd would lose its quorum without (.*?):/.exec(said)?.[1]?.match(/w-\d+/g) ?? []
  const control = [...machines.values()].slice(0, story.control ?? 0)
  const alive = control.filter(({ hasDied }) => !hasDied).map(({ name }) => name)
  const staying = alive.length - named.length
  return named.length > 0 && named.every((name) => alive.includes(name)) && staying * 2 <= control.length
}

export function isolatesTestPod({
  network: { denies = [], failsAfterFirstStop = [] } = {},
}: Pick<Story, 'network'>): boolean {
  return ['dns', 'pod', 'api', 'resolver'].every((check) => [...denies, ...failsAfterFirstStop].includes(check))
}
