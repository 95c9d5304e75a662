import { spawnSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'
import { demoArguments, FAILURES, PROVIDERS } from '../../../demo/arguments.js'
import { benchmarks, commandsOf, DEMOS, filesOf, ON_BOTH, SUITES, testFiles } from '../../../scripts/suites.mjs'

const FILES = testFiles()

/** Returns the parts that run the file. */
function partsOf(suite: 'ci' | 'release', file: string): string[] {
  return commandsOf(suite, [file])
    .filter(({ files = [] }) => files.includes(file))
    .map(({ part }) => part)
}

describe('the suites', () => {
  it('run each test file once before a release, or once on each Kubernetes', () => {
    const runs = (file: string) => (ON_BOTH.some((path) => file.startsWith(path)) ? 2 : 1)

    expect(FILES).toContain('test/unit/scripts/suites.test.ts')
    expect(FILES.filter((file) => partsOf('release', file).length !== runs(file))).toEqual([])
  })

  it('run each file of CI once', () => {
    expect(filesOf('ci', FILES).filter((file) => partsOf('ci', file).length !== 1)).toEqual([])
  })

  it('name no file or folder that has moved', () => {
    const paths = [...Object.values(SUITES).flat(), ...ON_BOTH]

    expect(paths.filter((path) => !FILES.some((file) => file.startsWith(path)))).toEqual([])
  })

  it.each([
    ['test/unit/core', ['test']],
    ['test/providers/cloudstack', ['embedded']],
    ['test/providers/kubernetes', ['real and ssh']],
    ['test/rollout/replace', []],
    ['test/new-subject', []],
    ['test/real/ssh', []],
    ['test/cluster', []],
  ])('run a new file in %s in these parts of CI: %j', (folder, parts) => {
    expect(partsOf('ci', `${folder}/new.test.ts`)).toEqual(parts)
  })

  it('run many random cases only before a release', () => {
    const envOf = (suite: 'ci' | 'release') => commandsOf(suite, FILES, ['chains'])[0]?.env?.NODEROLL_CHAIN_CASES

    expect([envOf('ci'), envOf('release')]).toEqual([undefined, '500'])
  })

  it('run the selected parts that share their servers together', () => {
    const commands = commandsOf('release', FILES, ['chaos', 'random'])

    expect(commands.map(({ files }) => files?.toSorted())).toEqual([
      FILES.filter((file) => /faults.(chaos|random)/.test(file)),
    ])
  })

  it('run each benchmark before a release', () => {
    const lines = commandsOf('release', []).map(({ words }) => words.join(' '))

    expect(benchmarks()).toContain('window')
    expect(benchmarks().filter((name) => !lines.some((line) => line.endsWith(`bench -- ${name} --tiny`)))).toEqual([])
  })

  it('run the demo with each provider and each scenario before a release', () => {
    const demos = DEMOS.map((options) => demoArguments(options.match(/\S+/g) ?? []))

    expect(new Set(demos.map(({ provider }) => provider))).toEqual(new Set(PROVIDERS))
    expect(new Set(demos.map(({ fail }) => fail))).toEqual(new Set([null, ...FAILURES]))
    expect(demos.some(({ notice }) => notice)).toBe(true)
    expect(demos.some(({ kubernetes }) => kubernetes === 'real')).toBe(true)
  })

  it('list their parts if a name is wrong', () => {
    const { status, stdout, stderr } = spawnSync(process.execPath, ['scripts/run-suite.mjs', 'release', 'demo'], {
      encoding: 'utf8',
    })

    expect([status, stdout]).toEqual([2, ''])
    expect(stderr).toMatch(/^demo is not a valid part\. .*: check, test, .*, demos\n$/)
  })
})
