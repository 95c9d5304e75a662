import { it } from 'vitest'
import { describeRollout } from '../../support/rollout/describe-rollout.js'
import { PATIENT } from '../upgrade-bed.js'
import { Dice } from './dice.js'
import { ODDITIES, type Oddity } from './oddities.js'
import { PLATFORMS, type PlatformName } from './platforms.js'
import { RecordedAnswers } from './recorded-answers.js'

/**
 * Platform, control nodes, oddities and jobs. The order is only fixed if one node changes at a time, and at most one
 * node needs a recovery.
 */
const CASES: [PlatformName, number, Oddity[], object[]][] = [
  ['simulated', 3, ['leftOff', 'excluded'], [{}, { undo: true, only: ['control'], limit: 2 }]],
  ['cloudstack', 0, ['marked'], [{ limit: 3 }]],
  ['azure-vm', 0, ['excluded'], [{ reboot: true, limit: 2 }, { reboot: true }]],
  ['azure-vmss', 0, ['excluded'], [{ limit: 2 }, { undo: true, limit: 1 }, { reboot: 'replace', limit: 1 }]],
  ['azure-vmss with reimage', 0, ['quarantined'], [{ limit: 3 }]],
]

describeRollout('rollouts change the same machines in the same order as the release', { keepsWorker: true }, (bed) => {
  const answers = new RecordedAnswers(bed, 'order')

  it.each(CASES)('%s', async (name, control, oddities, jobs) => {
    const dice = new Dice(`${name}/order`)
    // With fewer instances, a spare could leave a zone empty.
    const worker = name === 'azure-vmss' ? 7 : 4
    const platform = await PLATFORMS[name](bed, dice, { control, worker, batch: 0 })
    const nodes = dice.shuffle(platform.workers)
    for (const [at, oddity] of oddities.entries()) await ODDITIES[oddity](bed, nodes[at] ?? '', platform)
    await answers.startWorker()
    const settings = { offering: platform.to, ...(name === 'azure-vmss' && platform.more) }
    const pools = { ...(control > 0 && { control: settings }), worker: settings }

    for (const job of jobs) {
      const before = platform.acts().length
      const end = await bed.roll({ ...PATIENT, machines: platform.machines, pools, ...job })
      const acts = platform.acts().slice(before)
      answers.expectSame(`${name}: ${JSON.stringify(job)}`, { end, acts })
    }
  })
})
