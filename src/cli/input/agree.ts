import { fstatSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { printable } from '../../core/text/printable.ts'
import { foldLines, terminalWidth } from '../output/layout.ts'

/** Returns whether `agrees` would ask a user who cannot see stdout, because it goes to a file. */
export function asksWithoutStdout({ yes }: { readonly yes?: true }): boolean {
  return !yes && process.stdin.isTTY === true && fstatSync(process.stdout.fd).isFile()
}

/** Asks a question on the terminal. Without a terminal, only `--yes` agrees. */
export async function agrees(question: string, { yes }: { readonly yes?: true }): Promise<boolean> {
  if (!yes && !process.stdin.isTTY) return false
  const text = printable(`${question} ${yes ? 'yes (--yes)' : '[y/N]'}`)
  process.stderr.write(`\n${foldLines(text, terminalWidth(process.stderr))}${yes ? '\n' : ' '}`)
  if (yes) return true
  const lines = createInterface({ input: process.stdin })
  const { value = '' } = await lines[Symbol.asyncIterator]().next()
  lines.close()
  return /^y(es)?$/i.test(value.trim())
}
