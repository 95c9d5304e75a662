import { existsSync } from 'node:fs'
import type { TargetRequest } from '../../client/check-request.ts'
import { printableLine } from '../../core/text/printable.ts'
import type { Document } from '../../files/read-document.ts'
import type { RolloutRequest } from '../../spec/schema.ts'
import { DEFAULT_SPEC, type KnownSpec } from '../output/known-spec.ts'

/** Reads and checks a YAML or JSON spec. The path `-` means stdin. `change` applies the options of a command. */
export async function readRollout(
  path: string,
  known: KnownSpec,
  change = (written: unknown): unknown => written,
): Promise<RolloutRequest> {
  const document = await readKnownSpec(path, known)
  const spec = change(document.value)
  const { checkRollout, withOnlyNodes } = await import('../../client/check-request.ts')
  checkRollout(spec, document)
  const { orderWarnings } = await import('./spec-document.ts')
  for (const warning of orderWarnings(document)) process.stderr.write(`noderoll: ${printableLine(warning)}\n`)
  return withOnlyNodes(spec) as RolloutRequest
}

/** Reads a spec and returns only the fields that define how noderoll reaches the cluster. */
export async function readTarget(path: string, known: KnownSpec): Promise<TargetRequest> {
  const document = await readKnownSpec(path, known)
  const { checkTarget } = await import('../../client/check-request.ts')
  // The parser returns null for an empty file. Check `{}` instead, so that the error lists the missing fields.
  return checkTarget((document.value ?? {}) as TargetRequest, document)
}

/** Lets the commands in the output use the default spec, if it is a spec of this cluster. Returns whether it is. */
export async function useDefaultSpecOf(cluster: string, known: KnownSpec): Promise<boolean> {
  if (!existsSync(DEFAULT_SPEC)) return false
  const { readSpecDocument } = await import('./spec-document.ts')
  // The command does not need this file, so a mistake in it must not stop the command.
  const document = await readSpecDocument(DEFAULT_SPEC).catch(() => null)
  if (Object(document?.value).cluster !== cluster) return false
  await useSpec(DEFAULT_SPEC, document?.value, known)
  return true
}

async function readKnownSpec(path: string, known: KnownSpec): Promise<Document> {
  const { readSpecDocument } = await import('./spec-document.ts')
  const document = await readSpecDocument(path)
  await useSpec(path, document.value, known)
  return document
}

/** Lets the printed commands of noderoll and kubectl reach the cluster of this spec. */
async function useSpec(path: string, spec: unknown, known: KnownSpec): Promise<void> {
  const { kubectlOptions } = await import('./kubectl-options.ts')
  known.use(path)
  const toCluster = kubectlOptions(spec)
  known.useKubectl(toCluster)
  const { namespace } = Object(Object(spec).kubernetes)
  const forDrain = [...toCluster, ...(typeof namespace === 'string' ? ['--records-namespace', namespace] : [])]
  known.useOptions({ forDrain: forDrain.map(printableLine) })
}
