import { expect, it } from 'vitest'
import { testImageRefusals } from '../../../../src/core/offer/test-image.ts'
import { request, specOf } from '../../spec/requests.ts'

it.each([
  ['https://registry.example.com/busybox:1.36', ['write registry.example.com/busybox:1.36']],
  ['docker://busybox', ['write busybox']],
  ['registry.example.com:5000/busybox:1.36', []],
])('the image %s gets the advice %j', (image, remedies) => {
  const { limits } = specOf(request({ verify: { testPod: { image } } }))

  expect(testImageRefusals(limits.testPod?.image).map(({ remedy }) => remedy)).toEqual(remedies)
})
