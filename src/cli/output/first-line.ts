import { printableLine } from '../../core/printable.js'
import type { Format } from '../input/options.js'

/** Answers a person before the SDKs load, which takes seconds. A program that asks for JSON or YAML gets no such line. */
export function sayFirstLine(cluster: string, format: Format): void {
  if (format === 'text') process.stderr.write(`noderoll: reading cluster ${printableLine(cluster)}\n`)
}
