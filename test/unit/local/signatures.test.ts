import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { defaultPayloadConverter } from '@temporalio/common'
import { expect, it, onTestFinished } from 'vitest'
import { Signatures } from '../../../src/local/signatures.ts'

const ID = 'cluster-rollout/prod'
const inWorkflow = (workflowId: string) => ({ type: 'workflow', namespace: 'default', workflowId }) as const

async function newSignatures(): Promise<Signatures> {
  const folder = await mkdtemp(join(tmpdir(), 'noderoll-keys-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  return new Signatures(folder)
}

it('a signed input counts only for its own workflow, and only until the next rollout', async () => {
  const signatures = await newSignatures()
  signatures.renew(ID)
  const signed = await signatures.signing.encode([defaultPayloadConverter.toPayload({ undo: true })], inWorkflow(ID))
  const isRead = async (id: string) => (await signatures.checking.decode(signed, inWorkflow(id)))[0] === signed[0]

  const before = [await isRead(ID), await isRead('cluster-rollout/test')]
  signatures.renew(ID)

  expect([...before, await isRead(ID)]).toEqual([true, false, false])
})

it.each([
  ['clusterRollout', ID, true],
  ['clusterRollout', 'plan/1', false],
  ['releaseCluster', 'cluster-release/prod', true],
  ['releaseCluster', 'plan/1', false],
  ['planRollout', 'plan/1', true],
])('%s with the id %s may run: %s', async (type, id, isAllowed) => {
  const signatures = await newSignatures()
  signatures.renew(ID)

  expect(signatures.allows(type, id)).toBe(isAllowed)
})
