import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'

const TESTS = fileURLToPath(new URL('../../..', import.meta.url))
const FOLDERS = ['activities', 'unit/core/drain', 'providers/kubernetes', 'rollout/drain']

/**
 * Some test files run all test cases of one kind in a loop, so their source code does not contain the ids. Maps each
 * such kind to its file.
 */
const ROW_BY_ROW: Readonly<Record<string, string>> = {
  filter: 'unit/core/drain/oracles.test.ts',
  'pdb-hopeless': 'unit/core/drain/disruption-budgets.test.ts',
}

interface Row {
  readonly id: string
  readonly kind: string
}

function texts(folder: string): string[] {
  return readdirSync(join(TESTS, folder))
    .filter((file) => file.endsWith('.test.ts') && file !== 'rows.test.ts')
    .map((file) => readFileSync(join(TESTS, folder, file), 'utf8'))
}

describe('the drain test cases of other projects', () => {
  const { rows } = JSON.parse(readFileSync(join(TESTS, 'fixtures/drain-verdicts.json'), 'utf8')) as {
    rows: Row[]
  }
  const titles = FOLDERS.flatMap(texts).join('\n')

  it('CKS-16 each have a test in noderoll with their id in its title', () => {
    const missing = rows
      .filter(({ kind }) => !(kind in ROW_BY_ROW))
      .map(({ id }) => id)
      .filter((id) => !new RegExp(`['\`].*\\b${id}\\b`).test(titles))

    expect(missing).toEqual([])
    expect(rows).toHaveLength(104)
  })

  it.each(Object.entries(ROW_BY_ROW))('CKS-16 of the kind %s are all run by %s', (kind, file) => {
    const text = readFileSync(join(TESTS, file), 'utf8')

    expect(text).toContain(`kind === '${kind}'`)
    expect(text).toContain('drain-verdicts.json')
    expect(rows.filter((row) => row.kind === kind)).not.toEqual([])
  })
})
