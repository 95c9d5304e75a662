import { createReadStream } from 'node:fs'
import { NoderollError } from '../../client/noderoll-error.ts'
import { strictJsonSchema } from '../../client/strict-spec.ts'
import { sayNames } from '../../core/text/lists.ts'
import { bytesOfStream } from '../../files/bytes.ts'
import { FileError } from '../../files/file-error.ts'
import { type Document, readDocument } from '../../files/read-document.ts'

/** Reads a spec without checking its fields. The path `-` means stdin. */
export async function readSpecDocument(path: string): Promise<Document> {
  const [stream, name] = path === '-' ? [process.stdin, 'stdin'] : [createReadStream(path), path]
  try {
    return readDocument(await bytesOfStream(stream, name), name, strictJsonSchema())
  } catch (error) {
    if (!(error instanceof FileError)) throw error
    throw new NoderollError(error.kind === 'unreadable' ? 'usage' : 'invalidSpec', error.message, { cause: error })
  }
}

/** JavaScript sorts keys that are whole numbers first, so such pools lose their place on the way to the worker. */
export function orderWarnings({ file, value, lines }: Document): string[] {
  const paths = Object.keys(Object(value).pools ?? {}).map((name) => `pools.${name}`)
  const known = new Set(paths)
  const written = [...lines.keys()].filter((path) => known.has(path))
  const moved = paths.find((path, index) => path !== written[index])
  if (moved === undefined) return []
  const why = 'pools with a number as their name come first'
  return [`${file}:${lines.get(moved)}: ${why}, so the order is ${sayNames(paths)}; add a letter to these names`]
}
