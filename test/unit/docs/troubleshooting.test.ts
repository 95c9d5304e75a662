import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { FAILURE_TYPES } from '../../../src/api/failures.js'

const ROOT = new URL('../../../', import.meta.url)
const textOf = (path: string) => readFileSync(new URL(path, ROOT), 'utf8')
const page = textOf('docs/troubleshooting.md')

/** The frozen workflows of the releases still contain old messages. */
const source = readdirSync(new URL('src', ROOT), { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.ts') && !path.startsWith('workflows/released/'))
  .map((path) => textOf(`src/${path}`))
  .join('\n')

const messages = [...page.matchAll(/^\| message.*\n((?:\|.*\n)+)/gm)]
  .flatMap(([, rows = '']) => rows.split('\n').map((row) => row.split('|')[1] ?? ''))
  .flatMap((cell) => [...cell.matchAll(/`([^`]+)`/g)].map(([, message = '']) => message))

it('quotes only messages that noderoll has', () => {
  const isInSource = (message: string) => message.split('…').every((words) => source.includes(words.trim()))

  expect(messages).toContain('… is protected by more than one budget')
  expect(messages.filter((message) => !isInSource(message))).toEqual([])
})

it('explains every failure type', () => {
  const table = page.slice(page.indexOf('## Failure types'))

  expect(FAILURE_TYPES.filter((type) => !table.includes(`\`${type}\``))).toEqual([])
})
