import { parseStrictRollout, strictJsonSchema } from '../../../src/client/strict-spec.ts'
import { FileError } from '../../../src/files/file-error.ts'
import { type Document, readDocument, withLines } from '../../../src/files/read-document.ts'
import { sayProblems } from '../../../src/spec/say-problems.ts'

const SCHEMA = strictJsonSchema()

export function documentOf(content: string | Uint8Array, file = 'a.yaml'): Document {
  return readDocument(Buffer.from(content), file, SCHEMA)
}

/** Returns the message that refuses a spec file, or null if the spec is valid. */
export function refusalOf(content: string | Uint8Array, file?: string): string | null {
  try {
    const document = documentOf(content, file)
    const parsed = withLines(parseStrictRollout(document.value), document)
    return parsed.ok ? null : sayProblems(parsed.problems)
  } catch (error) {
    if (error instanceof FileError) return error.message
    throw error
  }
}
