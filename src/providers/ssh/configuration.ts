import { readFile } from 'node:fs/promises'
import { type ParseOptions, parse, type SchemaOptions, type ToJSOptions, YAMLParseError } from 'yaml'
import { z } from 'zod'
import { textOf } from '../../files/bytes.ts'
import { FileError } from '../../files/file-error.ts'
import { PortError } from '../../ports/errors.ts'

/** Reads a file whose path comes from the spec. `field` is the field with this path, such as `machines.inventory`. */
export async function readText(path: string, field: string): Promise<string> {
  const bytes = await readFile(path).catch(unreadable(path, field))
  try {
    return textOf(bytes, path)
  } catch (cause) {
    throw cause instanceof FileError ? new PortError('refused', cause.message, { cause }) : cause
  }
}

export function unreadable(path: string, field: string): (error: NodeJS.ErrnoException) => never {
  return (error) => {
    const fix = `correct ${field}, or copy the file to each noderoll worker`
    throw new PortError('refused', `could not read ${path} (${error.code}); ${fix}`)
  }
}

/** Converts the errors of `read` to a refusal. An error never contains values of the file, because they can be secrets. */
export function understand<T>(path: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    throw new PortError('refused', `${path} has mistakes: ${mistakesIn(error)}`)
  }
}

export function parseYaml(text: string, options: ParseOptions & SchemaOptions & ToJSOptions): unknown {
  try {
    // A warning would print a line of the file.
    return parse(text, { ...options, logLevel: 'error' })
  } catch (error) {
    if (!(error instanceof YAMLParseError)) throw error
    throw new Error(`line ${error.linePos?.[0].line ?? 1} is not valid YAML (${error.code})`)
  }
}

function mistakesIn(error: unknown): string {
  if (!(error instanceof z.ZodError)) return error instanceof Error ? error.message : String(error)
  return error.issues.map(({ path, message }) => `${path.join('.') || 'the file'}: ${message}`).join('; ')
}
