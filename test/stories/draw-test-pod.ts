// Turns the test pod on, and adds the faults of whole nodes, and the clusters that look like them.
import type { Dice } from './dice.ts'
import type { App, BadChange, Network, Story } from './story.ts'

export const DNS: App = { name: 'dns', replicas: 2, labels: { 'k8s-app': 'kube-dns' }, isCritical: true }

export function withTestPod(story: Story, { pick, chance }: Dice): Story {
  const { apps, bad, room, spec } = story
  const ofNode: BadChange | undefined = bad && chance(0.5) && { symptom: pick('stuck', 'no network'), on: bad.on }
  const harmless = pick<Network>({}, {}, { bootSeconds: 120 }, { hasMesh: true }, { denies: ['resolver', 'registry'] })
  const blinding = pick<Network>({ image: 'hangs' }, { image: 'refused' }, { failsAfterFirstStop: ['registry'] })
  return {
    ...story,
    apps: [...apps, { ...DNS, replicas: pick(1, 2) }],
    room: room && room + 1,
    bad: ofNode ?? bad,
    network: bad === undefined && chance(0.3) ? blinding : harmless,
    spec: { ...spec, verify: { testPod: {} } },
  }
}
