import { onTestFinished } from 'vitest'
import { SimulatedHetzner } from '../../../simulation/hetzner/hetzner.ts'
import type { TestPlatform } from '../platforms/platform.ts'

const SMALL = { name: 'cx23', cpu: 2, memoryMiB: 4096 }
const LARGE = { name: 'cx33', cpu: 4, memoryMiB: 8192 }
const ACTIONS = { stop: 'shutdown', resize: 'change_type', start: 'poweron' }

export async function startHetzner(): Promise<TestPlatform & { readonly hetzner: SimulatedHetzner }> {
  const hetzner = new SimulatedHetzner()
  await hetzner.start()
  onTestFinished(() => hetzner.close())
  const { project, url, token } = hetzner
  return {
    hetzner,
    program: 'hetzner',
    target: url,
    env: { HCLOUD_ENDPOINT: url, HCLOUD_TOKEN: token },
    secret: token,
    small: SMALL,
    large: LARGE,
    addVm: async (name) => {
      const { id } = project.addServer(name, SMALL.name)
      return { id: String(id), node: { providerId: `hcloud://${id}` } }
    },
    states: async () => {
      project.catchUp()
      return Object.fromEntries(
        project.servers.map(({ name, status, server_type }) => [
          name,
          `${status === 'running' ? status : 'stopped'} ${server_type.name}`,
        ]),
      )
    },
    loseNextReply: async (verb) => void hetzner.repliesToLose.add(ACTIONS[verb]),
    countLostReplies: async () => hetzner.lostReplies,
    runOutOfCapacity: async () => void project.withoutCapacity.add(LARGE.name),
  }
}
