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

const WORKFLOWS = ['clusterRollout', 'clusterStatus', 'nodeNotice', 'planRollout', 'releaseCluster', 'sendNotification']
const OF_STRATEGIES = ['resizeMachine', 'removeMachine', 'installServices', 'rebootHost']
const AFTER_D6CF829C = ['acceptFailure', 'startTask']

describe('recorded rollout histories from older versions', () => {
  it('exist in test/histories', () => {
    expect(files.length).toBeGreaterThan(5)
  })

  it.each(releasesFrom('d6cf829c'))('contain each workflow and strategy of the release %s', async (release) => {
    const names = [...WORKFLOWS, ...OF_STRATEGIES, ...(release === 'd6cf829c' ? [] : AFTER_D6CF829C)]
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
