import { describe, expect, it } from 'vitest'
import { Player } from '../player.ts'
import type { End, Run, Story } from '../story.ts'
import { ALL, saying } from './words.ts'

// The judge does not read the spec, so it would call each "done" with a broken DaemonSet false.
const player = new Player()
const play = async (story: Story): Promise<readonly End[]> => (await player.play(story)).ends

const STOP = { type: 'VerifyFailed', changed: ['w-1'] }
const losing = (name: string): Run => ({ spec: { verify: { mayLose: [name] } } })
const skipping = (selector: object): Run => ({ spec: { workloads: { skip: [selector] } } })

function afterBrokenAgent(next: Run, isCritical?: true): Promise<readonly End[]> {
  return play({
    apps: [
      { name: 'web', replicas: 2 },
      { name: 'falco', kind: 'DaemonSet', isCritical },
    ],
    bad: { symptom: 'crash', app: 'falco' },
    runs: [{}, next],
  })
}

describe.each([
  ['an ordinary', undefined],
  ['a critical', true],
] as const)('%s DaemonSet that the change breaks', (_, isCritical) => {
  it.each<[string, Run]>([
    ['accept', { follows: 'accept' }],
    ['verify.mayLose', losing('default/falco')],
    ['workloads.skip', skipping({ matchLabels: { app: 'falco' } })],
  ])('CKS-31 stops no retry with %s alone', async (_, next) => {
    // The person may have meant to go on without a node whose network plugin is broken.
    const cordoned = isCritical && next.follows ? ['w-1'] : []

    expect(await afterBrokenAgent(next, isCritical)).toMatchObject([
      { ...STOP, said: saying(/add default\/falco to verify.mayLose/) },
      { type: 'done', changed: ALL, cordoned, ready: { web: 2 } },
    ])
  })
})

it.each<[string, Run, true?]>([
  ['verify.mayLose names another one', losing('other/falco')],
  ['workloads.skip selects other pods', skipping({ matchLabels: { app: 'web' } })],
  ['it is critical, and workloads.skip has only its namespace', skipping({ namespace: 'default' }), true],
])('stays at the node with a broken DaemonSet if %s', async (_, next, isCritical = undefined) => {
  expect(await afterBrokenAgent(next, isCritical)).toMatchObject([STOP, STOP])
})

it('still checks a Deployment that has a name of verify.mayLose', async () => {
  const ends = await play({
    apps: [{ name: 'web', on: ALL }],
    bad: { symptom: 'crash' },
    runs: [losing('default/web')],
  })

  expect(ends).toMatchObject([{ type: 'WorkloadsUnhealthy' }])
})
