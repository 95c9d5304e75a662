import { readdir, readFile } from 'node:fs/promises'
import { CommanderError } from 'commander'
import { describe, expect, it } from 'vitest'
import { programWithoutActions } from './program.ts'

const ROOT = new URL('../../', import.meta.url)

/** Example values for placeholders in documented commands. The test uses all other placeholders unchanged. */
const STANDS_FOR: Readonly<Record<string, string>> = { COMMAND: 'start', SHELL: 'bash', COUNT: '2', N: '1' }

async function pages(): Promise<string[]> {
  const docs = await readdir(new URL('docs/', ROOT), { recursive: true })
  return ['README.md', ...docs.filter((name) => name.endsWith('.md')).map((name) => `docs/${name}`)].sort()
}

/** Returns the `noderoll …` commands on a documentation page, from code blocks and inline code. */
function linesOf(text: string): string[] {
  const fenced = [...text.matchAll(/^```sh\n([\s\S]*?)^```$/gm)].map(([, block = '']) => block)
  const rest = text.replaceAll(/^```.*\n[\s\S]*?^```$/gm, '')
  const indented = [...rest.matchAll(/^ {4}.*$/gm)].map(([line]) => line)
  const inBlocks = [...fenced, ...indented].flatMap((block) => [
    ...block.matchAll(/(?:^|[\s(])(?<!(?:--task-queue|-n|-C|name:|user:) )noderoll (?:-- )?([^#|&>)\n]+)/g),
  ])
  const inText = [...rest.matchAll(/`(?:npm run )?noderoll (?:-- )?([^`]+)`/g)]
  const lines = [...inBlocks, ...inText].map(([, line = '']) => line.replaceAll(/\s+/g, ' ').trim())
  // Ignore the text `npm run noderoll --`, because it contains no command of noderoll.
  return lines.filter((line) => line !== '--')
}

function argsOf(line: string): string[] {
  // Brackets mark optional arguments. Remove only the brackets, so that the test also checks these arguments.
  const words = line.replaceAll(/[[\]]/g, '').match(/'[^']*'|\S+/g) ?? []
  return words.map((word) => STANDS_FOR[word] ?? word.replaceAll("'", ''))
}

/** Returns noderoll's error message for these arguments, or null if noderoll accepts them. */
async function refusal(args: readonly string[]): Promise<string | null> {
  const program = programWithoutActions()
  let said = ''
  for (const command of [program, ...program.commands]) {
    command.configureOutput({
      writeOut: () => undefined,
      outputError: (text) => {
        said += text
      },
    })
  }
  const [name] = args
  // Accept the name of a command without its arguments, because a documentation page may mention only the name.
  if (args.length === 1 && program.commands.some((command) => command.name() === name)) return null
  try {
    await program.parseAsync(args, { from: 'user' })
    return null
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) return null
    return said || String(error)
  }
}

describe('noderoll commands in the documentation', async () => {
  const lines = await Promise.all(
    (await pages()).map(async (page) => {
      const text = await readFile(new URL(page, ROOT), 'utf8')
      return linesOf(text).map((line) => [page, line] as const)
    }),
  )

  it.each(lines.flat())('are valid in %s: noderoll %s', async (_, line) => {
    expect(await refusal(argsOf(line))).toBeNull()
  })

  it('are found by this test, and invalid commands are detected', async () => {
    expect(new Set(lines.flat().map(([page]) => page)).size).toBeGreaterThan(5)
    const page =
      'Run `noderoll plan\nprod` or\n\n    x $(noderoll strat a) # b\n\n`noderoll plan a.yaml`\n\n```sh\nnoderoll watch b --nope\n```\n'
    expect(linesOf(page)).toEqual(['watch b --nope', 'strat a', 'plan prod', 'plan a.yaml'])
    const wrong = await Promise.all(linesOf(page).map((line) => refusal(argsOf(line))))
    expect(wrong).toEqual([
      expect.stringContaining("unknown option '--nope'"),
      expect.stringContaining("unknown command 'strat'"),
      null,
      null,
    ])
  })
})
