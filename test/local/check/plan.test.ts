import { expect, it } from 'vitest'
import { connectionSettings } from '../../../src/client/connection-settings.ts'
import { checkCluster } from '../../../src/client/index.ts'
import { planDirectly } from '../../../src/local/direct-reads.ts'
import { type Fixed, fixedCluster } from './fixed-cluster.ts'

const DEAD = { ready: 'Unknown' } as const
const WEB = 'Deployment default/web'
const apps = { web: { on: ['a'] } }

function planOfDrain(kubeconfig: string, names: string[]) {
  const sources = { options: {}, env: {}, folder: '/' }
  const settings = connectionSettings(sources)
  if (!settings.ok) throw new Error('the default settings are not valid')
  return planDirectly(
    { cluster: 'prod', kubernetes: { kubeconfig }, machines: { provider: 'nodes' }, drainNodes: { names } },
    { settings: settings.value, sources, note: () => undefined, chain: async () => 'unknown' },
  )
}

it.each<[string, Fixed['nodes'], string[], string[]]>([
  ['the only other node is dead', { a: {}, d: DEAD }, ['a'], [WEB]],
  ['the only other node is dead, and is drained first', { a: {}, d: DEAD }, ['d', 'a'], [WEB]],
  ['a node beside the dead one works', { a: {}, b: {}, d: DEAD }, ['d', 'a'], []],
])('check and the plan of a drain name the same outages if %s', async (_, nodes, names, down) => {
  const kubeconfig = await fixedCluster({ nodes, apps, isAdmin: true })

  const [report, plan] = [await checkCluster({ kubeconfig, nodes: names }), await planOfDrain(kubeconfig, names)]

  const inCheck = report.findings.filter(({ kind, noderoll }) => kind === 'outage' && noderoll !== 'no')
  const inPlan = plan.findings.filter(({ code }) => code === 'workloadDown')
  expect([inCheck, inPlan].map((some) => some.map(({ subject }) => subject))).toEqual([down, down])
  expect(plan.refusals.length > 0).toBe(down.length > 0)
})
