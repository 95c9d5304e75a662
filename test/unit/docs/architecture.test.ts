import { existsSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

const inRepository = (path: string) => new URL(`../../../${path}`, import.meta.url)
const read = (path: string) => readFileSync(inRepository(path), 'utf8')
const quoted = (text: string) => [...text.matchAll(/`([^`\n]+)`/g)].map(([, word = '']) => word)

it.each([
  ['ARCHITECTURE.md', 'src/workflows/roll-node.ts'],
  ['docs/contributors/extending.md', 'src/core/goals/table.ts'],
  ['docs/contributors/structure.md', 'src/core/drain'],
  ['docs/contributors/words.md', 'src/core/admission'],
])('%s names only files and folders that exist', (page, example) => {
  const paths = quoted(read(page)).filter((word) => /^(src|test|simulation|docs)\//.test(word))

  expect(paths).toContain(example)
  expect(paths.filter((path) => !existsSync(inRepository(path.replace(/<.*/, ''))))).toEqual([])
})

it('the tables for extending noderoll name only what their files declare', () => {
  const rows = read('docs/contributors/extending.md').matchAll(/^\| `([^`]+)` \|([^|]*)\|/gm)
  const names = [...rows].flatMap(([, file = '', cell = '']) => quoted(cell).map((name) => ({ file, name })))
  const declares = (file: string, name: string) =>
    new RegExp(`^(export )?(const|type|interface|class|function\\*?) ${name}\\b`, 'm').test(read(file))

  expect(names).toContainEqual({ file: 'src/providers/table.ts', name: 'PROVIDERS' })
  expect(names.filter(({ file, name }) => !declares(file, name))).toEqual([])
})
