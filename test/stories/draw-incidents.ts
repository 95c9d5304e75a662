// Adds the apps and faults for which the move of a pod can do harm.

import type { Dice } from './dice.ts'
import type { App, LifeEvent, Story } from './story.ts'

const DATABASE = { kind: 'StatefulSet', replicas: 1, volume: 'ReadWriteOnce' } as const
const SLOW_SECONDS = 720

export function withIncident(story: Story, dice: Dice): Story {
  const { pick, chance } = dice
  const { nodes = 3, apps, life = [], bad, room } = story
  const quorum = chance(0.6)
  const store: App = { name: 'store', kind: 'StatefulSet', replicas: 3, start: 10, budget: chance(0.2) }
  const app = pick<App>(
    { name: 'client', replicas: pick(1, 1, 3) },
    { ...store, quorum, copies: quorum ? undefined : true },
    { ...store, quorum, copies: true },
    { ...DATABASE, name: 'archive', start: SLOW_SECONDS, hasStartupProbe: chance(0.3) },
    { ...DATABASE, name: 'safe', needsPerson: true },
    { ...DATABASE, name: 'ledger', zone: pick(0, 1) },
  )
  const outage: LifeEvent = {
    what: 'outage',
    app: app.name,
    symptom: pick('crash', 'unready'),
    after: `w-${pick(1, 2, nodes - 1, nodes - 1)} stops`,
    lasts: pick(180, 300, 900),
  }
  const isHit = bad?.app !== undefined && chance(app.zone === undefined ? 0.3 : 0.8)
  return {
    ...story,
    zones: app.zone === undefined ? undefined : Math.max(2, Math.floor(nodes / 2)),
    room: room && room + 1,
    apps: [...apps, app],
    bad: isHit ? { ...bad, app: app.name } : bad,
    life: chance(app.volume ? 0.2 : 0.8) ? [...life, outage] : life,
  }
}
