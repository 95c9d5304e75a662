import { Document, visit } from 'yaml'
import { printable, UNSEEN } from '../../core/text/printable.ts'

/** Returns YAML that is safe to print in a terminal. Parsing it returns the original value. */
export function printableYaml(value: unknown): string {
  const document = new Document(value)
  visit(document, {
    Scalar: (_, node) => {
      // Only double quotes allow escapes.
      if (typeof node.value === 'string' && printable(node.value) !== node.value) node.type = 'QUOTE_DOUBLE'
    },
  })
  const escaped = (character: string): string => `\\U${character.codePointAt(0)?.toString(16).padStart(8, '0')}`
  return document.toString().replace(UNSEEN, escaped).trimEnd()
}
