import { afterEach, expect, it, vi } from 'vitest'
import { recognizeCloudStack } from '../../../src/providers/cloudstack/recognize.ts'
import { aNode } from '../../support/builders.ts'
import { signal } from '../machines-contract.ts'

afterEach(() => vi.unstubAllEnvs())

function recognizeWithoutKeys(providerId: string) {
  vi.stubEnv('NODEROLL_CLOUDSTACK_URL', undefined)
  return recognizeCloudStack([aNode('w-1', { providerId })], signal())
}

it.each(['external-cloudstack', 'external-cloudstack://1f0c', 'cloudstack:///1f0c'])(
  'asks for the variables of CloudStack if a node has the providerID %s',
  async (providerId) => {
    await expect(recognizeWithoutKeys(providerId)).rejects.toThrow('NODEROLL_CLOUDSTACK_URL')
  },
)

it('leaves a node with another providerID to the other providers', async () => {
  expect(await recognizeWithoutKeys('cloudstack-like://w-1')).toBeNull()
})
