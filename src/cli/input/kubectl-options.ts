import { readFileSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, join, resolve } from 'node:path'
import { parse } from 'yaml'
import { textOf } from '../../files/bytes.ts'

/** Returns the options without which a pasted `kubectl` would reach another cluster than this spec. */
export function kubectlOptions(spec: unknown): string[] {
  const { context, kubeconfig }: Record<string, unknown> = Object(Object(spec).kubernetes)
  const usual = process.env.KUBECONFIG?.split(delimiter).filter(Boolean) ?? [join(homedir(), '.kube', 'config')]
  const current = usual.map(currentContextIn).find(Boolean)
  const hasOwnFile = typeof kubeconfig === 'string' && !usual.some((path) => resolve(path) === resolve(kubeconfig))
  const hasOwnContext = typeof context === 'string' && (hasOwnFile || context !== current)
  return [...(hasOwnFile ? ['--kubeconfig', kubeconfig] : []), ...(hasOwnContext ? ['--context', context] : [])]
}

/** The worker reports what is wrong with a kubeconfig. */
function currentContextIn(path: string): string | undefined {
  try {
    return statSync(path).isFile()
      ? parse(textOf(readFileSync(path), path), { logLevel: 'silent' })?.['current-context']
      : undefined
  } catch {
    return undefined
  }
}
