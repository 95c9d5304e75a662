import { readdirSync, readFileSync } from 'node:fs'
import type { NodeRecord } from '../../../src/core/model/node.ts'
import { withProvenBootIds } from '../../../src/providers/kubernetes/nodes/boot-ids.ts'
import { readNode } from '../../../src/providers/kubernetes/nodes/node-record.ts'

const FOLDER = new URL('../../fixtures/real-objects/', import.meta.url)

export interface RealObject {
  metadata: { name: string; [field: string]: unknown }
  // biome-ignore lint/suspicious/noExplicitAny: real objects can have any fields
  [field: string]: any
}

/** Returns the files with nodes or pods. Their names end in `-nodes.json`, `-node.json` or `-pods.json`. */
export function realFiles(kind: 'node' | 'pod'): string[] {
  return readdirSync(FOLDER)
    .filter((name) => new RegExp(`-${kind}s?\\.json$`).test(name))
    .sort()
}

/** Returns the Kubernetes objects in a file. The file contains a list, an array or a single object. */
export function realObjects(file: string): RealObject[] {
  const content = JSON.parse(readFileSync(new URL(file, FOLDER), 'utf8'))
  if (Array.isArray(content)) return content
  return content.items ?? [content]
}

/** Converts Node objects of the Kubernetes API to noderoll's own type. */
export function nodeRecords(items: readonly unknown[]): NodeRecord[] {
  return withProvenBootIds(items.map(readNode))
}
