import { expect, it, onTestFinished } from 'vitest'
import { ApplicationWatch, nameOf, wentDown } from '../../../demo/applications.js'
import { areAllBack } from '../../../demo/home/outages.js'
import { REMEDIES } from '../../../demo/home/remedies.js'
import { POSTGRES } from '../../../demo/home/workloads.js'
import type { DemoWorld } from '../../../demo/world.js'
import { ensureControlPlane } from '../../../scripts/programs/control-plane.mjs'
import { DemoBed, succeeded } from '../../support/recipes/demo-bed.js'

it('a user of the demo resizes the home cluster, and the plan has named each outage', {
  timeout: 900_000,
}, async () => {
  const { dir } = await ensureControlPlane()
  const bed = await DemoBed.open(['--keep', '--cluster', 'home'])
  const type = async (commands: string) => succeeded(await bed.start(commands).ended)
  const watch = await ApplicationWatch.start((bed.worlds[0] as DemoWorld).kubernetes, [POSTGRES])
  onTestFinished(() => watch.close())
  await type('noderoll init')
  await bed.edit({ pools: { worker: { offering: 'large' } } })

  expect(await type('noderoll plan')).toMatch(/EXPECTED TO FAIL(?=.*gitea)(?=.*netshoot)/s)
  await type([`alias kubectl="'${dir}/kubectl' --cache-dir ../kubectl"`, ...REMEDIES].join('\n'))
  const plan = await type('noderoll plan --verbose')
  await type('noderoll run --strict')

  const availability = await watch.availability()
  const down = availability.applications.filter((one) => one.readyBefore > 0 && wentDown(one)).map(nameOf)
  expect(await bed.sizes()).toEqual(Array(4).fill('large'))
  expect(areAllBack(availability)).toBe(true)
  expect(down).toHaveLength(18)
  expect(down.filter((name) => !plan.includes(name))).toEqual([])
})
