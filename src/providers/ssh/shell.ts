import { filledIn, type TemplateHost } from './ansible/template.ts'

export function quoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`
}

/**
 * Fills in the variables of a shell command. A value with special characters becomes a shell variable, because the shell
 * does not read the content of a variable as code.
 */
export function commandFor(template: string, host: TemplateHost, where: string): string {
  const assignments: string[] = []
  const command = filledIn(template, host, where, (value, before) => {
    if (/^[\w @%+=:,./-]*$/.test(value)) return value
    const name = `noderoll_${assignments.length}`
    assignments.push(`${name}=${quoted(value)}; `)
    const quote = openQuoteIn(before)
    return `${quote}"\${${name}}"${quote}`
  })
  return assignments.join('') + command
}

/** Returns the quote that is open at the end of this shell code, or an empty text. */
function openQuoteIn(code: string): string {
  const open: string[] = []
  for (let at = 0; at < code.length; at++) {
    const [character, inside] = [code.charAt(at), open.at(-1)]
    if (character === inside) open.pop()
    else if (inside === "'") continue
    else if (character === '\\') at++
    else if (character === '(' && (inside !== '"' || code[at - 1] === '$')) open.push(')')
    else if (inside === '"') continue
    else if (character === '"' || character === "'") open.push(character)
    else if (character === '#' && /\s/.test(code[at - 1] ?? ' ')) at = `${code}\n`.indexOf('\n', at)
  }
  return open.at(-1)?.replace(')', '') ?? ''
}
