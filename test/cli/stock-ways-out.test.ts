import { expect, it } from 'vitest'
import { hasOffering, makeChangeBad, offerings } from '../support/open-change/bad-change.ts'
import { addLateBarePod, PODS } from '../support/rollout/batch-pods.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { stockShell } from '../support/temporal/stock-shell.ts'

const RESULT = 'temporal workflow result --workflow-id cluster-rollout/prod'
/** A part that only the command of this way has. */
const WAYS = { retry: '--input-file', undo: '{"undo":true}', accept: '--type acceptFailure' }

describeRollout('a user with only the Temporal CLI', {}, (bed) => {
  /** Fails at w-1. `follow` does what one way out of the printed error says. */
  async function meetFailure() {
    await bed.startCluster({ workers: 3 })
    await bed.startWorker()
    const isBad = hasOffering('large')
    const repair = makeChangeBad(bed, (machine) => isBad(machine) && machine.name === 'w-1', { neverReady: true })
    const spec = bed.spec({ pools: { worker: { offering: 'large' } }, verify: { timeout: '6s', settle: 0 } })
    const { type, save } = await stockShell(bed)
    await save(spec)
    await type(
      `temporal workflow start --type clusterRollout --task-queue ${bed.taskQueue} --workflow-id cluster-rollout/prod --input-file rollout.json`,
    )
    const printed = await type(`${RESULT} || true`)
    function follow(way: keyof typeof WAYS, reason = 'w-1 goes to repair') {
      const command = printed.split('\n').find((line) => line.includes(WAYS[way])) ?? 'false'
      return type(command.replace('NAME', 'ada').replace('TEXT', reason))
    }
    return { spec, printed, repair, follow, type }
  }

  it('CKS-27 reads the cause once, repairs it, and retries', async () => {
    const { printed, repair, follow, type } = await meetFailure()
    const details = await type('temporal workflow metadata --workflow-id cluster-rollout/prod')

    repair()
    await follow('retry')

    expect(printed.match(/could not verify w-1/g)).toHaveLength(1)
    expect(printed).not.toMatch(/noderoll (start|run|undo|accept)|SPEC/)
    expect(details).toMatch(
      /\*\*prod\*\*: stopped.*could not verify w-1.*Changed:.*temporal workflow start.*Other ways/s,
    )
    expect(await type(RESULT)).toMatch(/"outcome":\s*"done"/)
    expect(offerings(bed)).toEqual(['large', 'large', 'large'])
  })

  it('CKS-27 retries a reboot that came from another file than rollout.json', async () => {
    await bed.startCluster({ workers: 3 })
    await bed.startWorker()
    addLateBarePod(bed, 'debug', 'w-1')
    const { type, save } = await stockShell(bed)
    const spec = bed.spec({ pools: { worker: { offering: 'small' } } })
    await save({ ...spec, limit: 1 })
    await bed.start({ ...spec, reboot: true, skipNodes: ['w-2'] })
    const [command = 'false'] = /temporal workflow start .*/.exec(await type(`${RESULT} || true`)) ?? []
    expect(await type('temporal workflow metadata --workflow-id cluster-rollout/prod')).toContain(command)

    await bed.kube.api.ok('DELETE', `${PODS}/debug`)
    await type(`${command} && ${RESULT}`)

    expect(bed.acts()).toEqual(['stop w-1', 'start w-1', 'stop w-3', 'start w-3'])
  })

  it('CKS-27 undoes the change', async () => {
    const { follow, type } = await meetFailure()
    expect(offerings(bed)).toEqual(['large', 'small', 'small'])

    await follow('undo')

    expect(await type(RESULT)).toMatch(/"outcome":\s*"done"/)
    expect(offerings(bed)).toEqual(['small', 'small', 'small'])
  })

  it('CKS-27, CKS-31 accepts the failure, and changes the other nodes', async () => {
    const { spec, follow, type } = await meetFailure()
    await expect(follow('accept', 'TEXT')).rejects.toThrow()

    bed.breaksOnPurpose('w-1', 'its failure is accepted')
    expect(await follow('accept')).toMatch(/"nodes":\s*\["w-1"\]/)
    await follow('retry')

    expect(await type(RESULT)).toMatch(/"reason":\s*"w-1 goes to repair".*"outcome":\s*"done"/)
    expect(await type('temporal workflow metadata --workflow-id cluster-rollout/prod')).toContain('w-1 stays cordoned')
    const account = { current: 2, outOfDate: 1, reasons: [{ names: ['w-1'] }] }
    for (const workflow of ['planRollout', 'clusterRollout'])
      expect(await bed.endOf(await bed.startType(workflow, spec))).toMatchObject({ result: { account } })
    expect(offerings(bed)).toEqual(['large', 'large', 'large'])
  })
})
