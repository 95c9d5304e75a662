import { inspect } from 'node:util'
import { Client } from '@temporalio/client'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Receiver, startReceiver } from '../endpoints/receiver.ts'
import { describeRollout, endLeftRollout } from '../rollout/describe-rollout.ts'
import { useTimeSkipping } from '../run/parts.ts'
import { Chain } from './chain.ts'
import { type ChainWay, CLOUD_WAYS, planChain, SSH_WAYS, sayPlan } from './chain-plan.ts'

const SEED = Number(process.env.NODEROLL_CHAIN_SEED ?? 1)
const CASES = Number(process.env.NODEROLL_CHAIN_CASES ?? 21)
/** A chain mostly waits, and tests of one process cannot overlap. So each of vitest's processes gets a file. */
const LANES = 7
/** A replay costs much CPU time, so only the first chains and a sample of the others get one. */
const REPLAYED = 11
/** A chain on real hosts takes as long as many in the simulated cloud. */
const CASES_PER_SSH_CASE = 50

export function describeChains(lane: number): void {
  const numbers = numbersUpTo(Math.max(CASES, LANES)).filter((number) => number % LANES === lane % LANES)
  describeNumbers(numbers, CLOUD_WAYS, `npm test -- test/faults/chains/lane-${lane}`)
}

export function describeSshChains(): void {
  const count = Math.max(2 * SSH_WAYS.length, Math.ceil(CASES / CASES_PER_SSH_CASE))
  describeNumbers(numbersUpTo(count), SSH_WAYS, 'npm run test:real -- test/real/ssh/chains')
}

function numbersUpTo(last: number): number[] {
  return Array.from({ length: last }, (_, index) => index + 1)
}

function describeNumbers(numbers: readonly number[], ways: readonly ChainWay[], command: string): void {
  useTimeSkipping()
  describeRollout(`chains of rollouts, seed ${SEED}`, { keepsWorker: true, judgesItself: true }, async (bed) => {
    let receiver: Receiver
    beforeAll(async () => {
      receiver = await startReceiver()
    })
    afterAll(() => receiver.close())

    for (const number of numbers) {
      const plan = await planChain(SEED, number, ways)
      it(`chain ${number}: ${sayPlan(plan)}`, async () => {
        bed.access = { ...bed.access, namedEndpoints: { hook: receiver.webhook, metrics: receiver.prometheus } }
        const isReplayed = number < REPLAYED || number % REPLAYED === 0
        const use = (client: Client) =>
          isReplayed ? client : new Client({ connection: client.connection, namespace: bed.namespace })
        const chain = new Chain(bed, plan, { plain: use(bed.client), skipping: use(bed.skipping) })

        await chain.play(receiver).catch((error) => chain.violations.push(`error in the test: ${inspect(error)}`))
        await endLeftRollout(bed)

        const story = chain.story.map((line, index) => `  ${index + 1}. ${line}`).join('\n')
        const again = `NODEROLL_CHAIN_SEED=${SEED} NODEROLL_CHAIN_CASES=${CASES} ${command} -t 'chain ${number}:'`
        if (process.env.NODEROLL_CHAIN_STORIES === '1') console.log(story)
        expect(chain.violations, `${chain.violations.join('; ')}\n${story}\nRun it alone: ${again}\n`).toEqual([])
      })
    }
  })
}
