import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'
import type { ArmRequest } from '../../../simulation/arm/arm-log.ts'
import { addVm, machinesOn, startArm } from '../../support/azure/stand-in.ts'
import { signal } from '../machines-contract.ts'

const NAMES = Array.from({ length: 60 }, (_, at) => `w-${at + 1}`)

describe('the reads of many Azure VMs', () => {
  let arm: ArmCloud

  beforeEach(async () => {
    arm = await startArm()
    for (const name of NAMES) addVm(arm, name)
    arm.vm('w-7').power = 'stopped'
  })
  afterEach(() => arm.close())

  const singleReads = () => arm.log.all().filter(({ call }) => call === 'getVm')
  const notRunning = async () =>
    (await machinesOn(arm).list(signal())).machines.filter(({ power }) => power !== 'running').map(({ id }) => id)

  it('CKS-00 get the power states from one list', async () => {
    expect(await notRunning()).toEqual(['w-7'])
    expect(singleReads()).toEqual([])
  })

  it('CKS-00 read each VM if the role forbids the list of the subscription', async () => {
    const effect = { kind: 'answer', status: 403, error: { code: 'AuthorizationFailed', message: 'no' } } as const
    const forbid = ({ url }: ArmRequest): void => {
      if (url.includes('statusOnly')) arm.faults.add({ call: 'listVms', count: 1, effect })
    }
    arm.onRequest({ call: 'listVms' }, forbid, 'arrival')

    expect(await notRunning()).toEqual(['w-7'])
    expect(singleReads()).toHaveLength(NAMES.length)
  })

  it('CKS-00 read the VMs that the list of the subscription lacks', async () => {
    arm.onRequest({ call: 'listVms' }, ({ url, answerBody }) => {
      if (url.includes('statusOnly') && !url.includes('skiptoken')) Object.assign(answerBody as object, { value: [] })
    })

    expect(await notRunning()).toEqual(['w-7'])
    expect(singleReads()).toHaveLength(arm.settings.pageSize)
  })
})
