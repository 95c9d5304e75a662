import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { type Command, runCommands, type TimeLimits } from '../../../scripts/run-commands.mjs'

const PATIENT = { eachMinutes: 5, totalMinutes: 5 }
const COUNTS = { printsCount: true }

function shell(script: string, rest: Partial<Command> = {}): Command {
  return { part: 'part', words: ['sh', '-c', script], ...rest }
}

async function run(commands: Command[], limits: TimeLimits = PATIENT) {
  let text = ''
  const isOk = await runCommands(commands, limits, (more) => {
    text += more
  })
  const lines = text.trimEnd().split('\n')
  return { isOk, lines, count: lines.at(-1) }
}

describe('the runner of CI and of a release', () => {
  it.each([
    ['a command that succeeds', shell('true'), 1, 0],
    ['a command that fails', shell('exit 3'), 0, 1],
    ['a program that does not exist', shell('', { words: ['noderoll-no-such-program'] }), 0, 1],
    ['a command that the machine cannot run', shell('exit 77', COUNTS), 0, 0],
    ['the last count of tests', shell('echo 1 passed, 9 failed; echo 5 passed, 0 failed, 1 skipped', COUNTS), 5, 0],
    ['failed tests', shell('echo 5 passed, 2 failed; exit 1', COUNTS), 5, 2],
    ['tests that crash after their count', shell('echo 5 passed, 0 failed; exit 1', COUNTS), 5, 1],
    ['tests without a count', shell('true', COUNTS), 0, 1],
    ['an expected failure', shell('echo blocked; exit 1', { failsWith: 'blocked' }), 1, 0],
    ['another failure than the expected one', shell('echo crashed; exit 1', { failsWith: 'blocked' }), 0, 1],
    ['a success instead of the expected failure', shell('echo blocked', { failsWith: 'blocked' }), 0, 1],
  ])('counts %s, and runs the next command', async (_, command, passed, failed) => {
    expect(await run([command, shell('true')])).toMatchObject({
      isOk: failed === 0,
      count: `${passed + 1} passed, ${failed} failed`,
    })
  })

  it('ends at once if a required command fails', async () => {
    expect(await run([shell('false', { isRequired: true }), shell('true')])).toMatchObject({
      count: '0 passed, 1 failed',
    })
  })

  it('runs the two lanes side by side, then the other commands, and mixes no lines', async () => {
    const env = { FOLDER: await mkdtemp(join(tmpdir(), 'noderoll-lanes-')) }
    onTestFinished(() => rm(env.FOLDER, { recursive: true }))
    const meet = (own: string, other: string) =>
      `cd $FOLDER; echo ${own}1; touch ${own}; until [ -e ${other} ]; do sleep 0.05; done; echo ${own}2`

    const { lines, count } = await run([
      shell('echo c1'),
      shell(`${meet('b', 'a')}; exit 1`, { env, lane: 'waiting' }),
      shell(meet('a', 'b'), { env, lane: 'computing' }),
    ])

    expect(lines.filter((line) => line.length === 2)).toEqual(['a1', 'a2', 'b1', 'b2', 'c1'])
    expect(count).toBe('2 passed, 1 failed')
  })

  it('stops the other lane if a required command fails', async () => {
    const waiting = [shell('sleep 600', { lane: 'waiting' }), shell('true', { lane: 'waiting' })]

    const { count } = await run([...waiting, shell('false', { isRequired: true, lane: 'computing' })])

    expect(count).toBe('0 passed, 1 failed')
  })

  it('fails if nothing has run', async () => {
    expect(await run([shell('exit 77')])).toMatchObject({ isOk: false })
  })

  it('passes files and variables, and repeats the failures at the end', async () => {
    const failing = shell('echo FAILED $0 with $CASES_OF_PART; exit 1', { files: ['a'], env: { CASES_OF_PART: '7' } })

    const { lines } = await run([failing, shell('true')])

    expect(lines.slice(-2)).toEqual(['FAILED a with 7', '1 passed, 1 failed'])
  })

  it('stops a command that hangs', async () => {
    const { lines, count } = await run([shell('sleep 600 & wait')], { ...PATIENT, eachMinutes: 0.001 })

    expect(lines.join('\n')).toContain('wait: stopped by the time limit')
    expect(count).toBe('0 passed, 1 failed')
  })

  it('counts a command as failed if no time is left for it', async () => {
    expect(await run([shell('true')], { ...PATIENT, totalMinutes: 0 })).toMatchObject({ count: '0 passed, 1 failed' })
  })
})
