import { readdir, readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { gunzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { releasesFrom } from '../../compatibility/releases.js'
import '../../support/temporal/quiet-runtime.js'
import { replay } from '../../support/temporal/replay.js'

const FOLDER = fileURLToPath(new URL('../../histories/', import.meta.url))
const files = (await readdir(FOLDER)).filter((name) => name.endsWith('.json.gz')).sort()
const textOf = async (file: string): Promise<string> => gunzipSync(await readFile(FOLDER + file)).toString()

/** A rollout calls `readWorkloads` only after a long wait. Only the loops of earlier releases call the others. */
const NOT_RECORDED = ['nextBatch', 'readWorkloads', 'restoreServices', 'updateServices', 'verifyNode']

describe('recorded rollout histories from older versions', () => {
  it('exist in test/histories', () => {
    expect(files.length).toBeGreaterThan(5)
  })

  it('contain the workflows and activities of the release d6cf829c', async () => {
    const surface = await readFile(`${FOLDER}../compatibility/fixtures/d6cf829c-surface.txt`, 'utf8')
    const names = [...surface.matchAll(/^(?:workflow|activity) (\w+)$/gm)].map(([, name = '']) => name)
    const texts = await Promise.all(files.filter((file) => file.startsWith('d6cf829c-')).map(textOf))

    const missing = names.filter((name) => !texts.some((text) => text.includes(`"${name}"`)))

    expect(missing.sort()).toEqual(NOT_RECORDED)
  })

  it.each(releasesFrom('19967ced'))('contain each workflow and strategy of the release %s', async (release) => {
    const surface = await readFile(`${FOLDER}../compatibility/fixtures/${release}-surface.txt`, 'utf8')
    const ofStrategies = ['resizeMachine', 'removeMachine', 'installServices', 'rebootHost', 'startTask']
    const names = [...(surface.match(/(?<=^workflow )\w+$/gm) ?? []), ...ofStrategies]
    const texts = await Promise.all(files.filter((file) => file.startsWith(release)).map(textOf))

    expect(names.filter((name) => !texts.some((text) => text.includes(`"${name}"`)))).toEqual([])
  })

  it.each(files)('%s replays without an error', async (file) => {
    const history = JSON.parse(await textOf(file))
    const { workflowId = 'cluster-rollout/prod' } = history.events[0].workflowExecutionStartedEventAttributes

    const replayed = replay({ history, workflowId })

    await expect(replayed).resolves.toBeUndefined()
  })
})
