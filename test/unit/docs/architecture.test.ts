import { existsSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

const inRepository = (path: string) => new URL(`../../../${path}`, import.meta.url)
const page = readFileSync(inRepository('ARCHITECTURE.md'), 'utf8')
const quoted = (text: string) => [...text.matchAll(/`([^`\n]+)`/g)].map(([, word = '']) => word)

it('ARCHITECTURE.md names only files and folders that exist', () => {
  const paths = quoted(page).filter((word) => /^(src|test|simulation|docs)\//.test(word))

  expect(paths).toContain('src/core/goals/table.ts')
  expect(paths.filter((path) => !existsSync(inRepository(path.replace(/<.*/, ''))))).toEqual([])
})

it('the guides in ARCHITECTURE.md name only what their files declare', () => {
  const rows = page.slice(page.indexOf('## Extend noderoll')).matchAll(/^\| `([^`]+)` \|([^|]*)\|/gm)
  const names = [...rows].flatMap(([, file = '', cell = '']) => quoted(cell).map((name) => ({ file, name })))
  const declares = (file: string, name: string) =>
    new RegExp(`^(export )?(const|type|interface|class|function\\*?) ${name}\\b`, 'm').test(
      readFileSync(inRepository(file), 'utf8'),
    )

  expect(names).toContainEqual({ file: 'src/providers/table.ts', name: 'PROVIDERS' })
  expect(names.filter(({ file, name }) => !declares(file, name))).toEqual([])
})
