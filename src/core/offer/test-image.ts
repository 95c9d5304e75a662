import { type Finding, warning } from '../findings/finding.js'

/** The spec accepts a URL, because rollouts with one have worked, although without their test. */
export function testImageWarnings(image: string | undefined): Finding[] {
  const name = image?.split('://')[1]
  if (name === undefined) return []
  const reason = `verify.testPod.image: ${image} is a URL, so no test pod can start`
  return [warning('testImageIsUrl', 'verify.testPod.image', reason, `write ${name}`)]
}
