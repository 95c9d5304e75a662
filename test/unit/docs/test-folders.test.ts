import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

const TESTS = new URL('../../', import.meta.url)

it('test/README.md names each folder', () => {
  const page = readFileSync(new URL('README.md', TESTS), 'utf8')
  const folders = readdirSync(TESTS, { withFileTypes: true }).filter((one) => one.isDirectory())

  expect(folders.map(({ name }) => name).filter((name) => !page.includes(`\`${name}\``))).toEqual([])
})
