import { readFileSync } from 'node:fs'
import { mkdir, mkdtemp, rm, utimes, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { describe, expect, it, onTestFinished } from 'vitest'
import { withFileLock } from '../../src/local/processes.ts'
import { Signatures } from '../../src/local/signatures.ts'
import { storedTarget } from '../../src/local/stored-target.ts'
import { releasesFrom } from './releases.ts'

describe.each(releasesFrom('65650164'))('the state folder of the release %s', (release) => {
  const { files, cluster, context, signed } = JSON.parse(
    gunzipSync(readFileSync(new URL(`fixtures/${release}-state-folder.json.gz`, import.meta.url))).toString(),
    (_, value) => (value?.type === 'Buffer' ? Buffer.from(value.data) : value),
  )

  async function restored(): Promise<string> {
    const folder = await mkdtemp(join(tmpdir(), 'noderoll-state-'))
    onTestFinished(() => rm(folder, { recursive: true }))
    for (const [path, text] of Object.entries<string>(files)) {
      await mkdir(dirname(join(folder, path)), { recursive: true })
      await writeFile(join(folder, path), text)
      // The process id in the lock may belong to another program here.
      await utimes(join(folder, path), 0, 0)
    }
    return folder
  }

  it('has the keys of its rollout, so a worker reads what the release has signed', async () => {
    const signatures = new Signatures(await restored())
    const forged = { ...signed, data: Buffer.from('"another input"') }

    expect(signatures.allows('clusterRollout', context.workflowId)).toBe(true)
    expect(await signatures.checking.decode([signed], context)).toEqual([signed])
    expect(await signatures.checking.decode([forged], context)).not.toEqual([forged])
  })

  it('says how to reach the cluster, and lets the next drain have its turn', async () => {
    const folder = await restored()

    expect(storedTarget(folder, cluster)).toMatchObject({ cluster, kubernetes: { context: 'prod' } })
    expect(await withFileLock(join(folder, 'drains', `${cluster}.lock`), async () => 'its turn')).toBe('its turn')
  })
})
