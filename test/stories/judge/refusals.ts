import type { World } from '../world/world.ts'
import { namesStoreAtItsLimit } from './stores.ts'

/** True if the story has what noderoll says that it refuses. */
export function isRightRefusal(said: string, world: World): boolean {
  const { story } = world
  const { network, apps } = story
  const cannotTest = network?.policy !== undefined || network?.image === 'refused' || network?.image === 'hangs'
  return (
    namesStoreAtItsLimit(said, world) ||
    (cannotTest && /no test pod can run|cannot test the network/.test(said)) ||
    (story.keepsData === true && /would lose the data/.test(said)) ||
    (apps.some(({ volume }) => volume) && /can write to .* because the drain changes the grace period/.test(said)) ||
    apps.some(({ name, onlyOn }) => onlyOn && new RegExp(`/${name} can run only on .* down together`).test(said))
  )
}
