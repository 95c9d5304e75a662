import { describe, expect, it, onTestFinished } from 'vitest'
import type { ArmImage } from '../../../simulation/arm/scale-sets/new-scale-set.ts'
import { addScaleSet, GROUP, scaleSetsOn, startArm } from '../../support/azure/stand-in.ts'
import { aChange } from '../../support/builders.ts'
import { signal } from '../machines-contract.ts'

type ImageOf = (version: string, subscription: string) => object

const marketplace: ImageOf = (version) => ({ publisher: 'Debian', offer: 'debian-13', sku: '13', version })
const gallery: ImageOf = (version, subscription) => ({
  id: `/subscriptions/${subscription}/resourceGroups/${GROUP}/providers/Microsoft.Compute/galleries/g/images/k8s/versions/${version}`,
})

async function start(imageOf: ImageOf, present: string) {
  const arm = await startArm()
  onTestFinished(() => arm.close())
  addScaleSet(arm, 'workers', { capacity: 3, image: imageOf(present, arm.settings.subscriptionId) as ArmImage })
  const machines = scaleSetsOn(arm)
  const check = async (imageVersion: string) => {
    const changes = (await machines.list(signal())).machines.map((one) => aChange(one, { imageVersion }))
    const refusals = await Promise.all(changes.map((one) => machines.refusals(one, signal())))
    const { warnings } = await machines.together(changes, signal())
    return { refusals: [...new Set(refusals.flat())], warnings: warnings.filter((one) => one.includes('image')) }
  }
  return { arm, machines, check }
}

describe('a version of an image', () => {
  it.each<[string, ImageOf, string]>([
    ['the marketplace', marketplace, '13.0.1'],
    ['the marketplace, whose model has latest', marketplace, 'latest'],
    ['a gallery', gallery, '13.0.1'],
    [
      'a shared gallery',
      (one) => ({ sharedGalleryImageId: `/SharedGalleries/g/Images/k8s/Versions/${one}` }),
      '13.0.1',
    ],
    [
      'a community',
      (one) => ({ communityGalleryImageId: `/CommunityGalleries/g/Images/k8s/Versions/${one}` }),
      '13.0.1',
    ],
  ])('from %s must exist', async (_, imageOf, present) => {
    const { check } = await start(imageOf, present)

    expect(await check('13.0.2')).toEqual({ refusals: [], warnings: [] })
    expect(await check('13.0.99')).toEqual({ refusals: [expect.stringContaining('no version 13.0.99')], warnings: [] })
  })

  it('is not refused if Azure hides the whole image', async () => {
    const { check } = await start(marketplace, '7.0.0')

    expect(await check('7.0.1')).toEqual({ refusals: [], warnings: [expect.stringContaining('could not check')] })
  })

  it.each([
    ['PlatformImageNotFound', marketplace],
    ['GalleryImageNotFound', gallery],
  ])('that does not exist fails the write of the model with %s', async (code, imageOf) => {
    const { machines } = await start(imageOf, '13.0.1')
    const group = await machines.group('workers', signal())

    await expect(machines.setModel(group, { imageVersion: '13.0.99' }, signal())).rejects.toThrow(code)
  })
})
