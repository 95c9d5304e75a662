import type { Groups } from './groups.ts'

/** Reads an inventory like Ansible's plugin `ini`. Throws an error with the line of the first mistake. */
export function addIni(groups: Groups, text: string): void {
  const lines = text.split('\n').map((line) => line.trim())
  const sections = lines.map((line) => /^\[([^:\]\s]+)(?::(hosts|vars|children))?\]\s*(?:#.*)?$/.exec(line))
  for (const section of sections) if (section?.[1] !== undefined && section[2] !== 'vars') groups.add(section[1])
  const existing = (name: string): string => {
    if (groups.has(name)) return name
    throw new Error('this group does not exist; correct its name, or add a section for it')
  }
  let group = 'ungrouped'
  let kind = 'hosts'
  for (const [index, line] of lines.entries()) {
    if (line === '' || /^[#;]/.test(line)) continue
    const section = sections[index]
    try {
      if (section) [group, kind] = [existing(section[1] ?? ''), section[2] ?? 'hosts']
      else if (/^\[.*\]$/.test(line)) throw new Error('a section must be [GROUP], [GROUP:vars] or [GROUP:children]')
      else if (kind === 'children') groups.addChild(group, existing(line.replace(/\s+#.*/, '')))
      else if (kind === 'vars') groups.add(group, Object.fromEntries([variableIn(line.replace(/\s*=\s*/, '='))]))
      else {
        const [pattern = '', ...fields] = wordsIn(line)
        groups.addHosts(group, pattern, Object.fromEntries(fields.map(variableIn)))
      }
    } catch (error) {
      throw new Error(`line ${index + 1}: ${error instanceof Error ? error.message : error}`)
    }
  }
}

function variableIn(text: string): [string, unknown] {
  const at = text.indexOf('=')
  if (at < 1) throw new Error('a variable must be NAME=VALUE')
  return [text.slice(0, at), literalOrText(text.slice(at + 1))]
}

/** Splits a line like Python's `shlex`. Outside of quotes, `#` starts a comment even within a word. */
function wordsIn(line: string): string[] {
  const words = line.match(/#.*|(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^\s"'#\\])+|\S/g) ?? []
  if (words.some((word) => /^["'\\]$/.test(word))) throw new Error('a quote is not closed, or the line ends with \\')
  const unquote = (_: string, double?: string, single?: string, escaped?: string): string =>
    double?.replace(/\\(["\\])/g, '$1') ?? single ?? escaped ?? ''
  return words
    .filter((word) => !word.startsWith('#'))
    .map((word) => word.replace(/"((?:\\.|[^"\\])*)"|'([^']*)'|\\(.)/g, unquote))
}

const QUOTED = /"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'/g
const INTEGER = /^([+-]?)(0+|[1-9](?:_?\d)*|0x[\da-f]+|0o[0-7]+|0b[01]+)$/i
const FLOAT = /^[+-]?(?:(?:\d+\.\d*|\.\d+)(?:e[+-]?\d+)?|\d+e[+-]?\d+)$/i

/** Ansible reads a value as a Python literal if it can. Only then, a comment after the value is not a part of it. */
function literalOrText(text: string): unknown {
  const commentAt = text.replace(QUOTED, (quoted) => ' '.repeat(quoted.length)).indexOf('#')
  const code = (commentAt < 0 ? text : text.slice(0, commentAt)).trim()
  const [, sign, digits] = INTEGER.exec(code) ?? []
  if (digits !== undefined) return BigInt(digits.replaceAll('_', '')) * (sign === '-' ? -1n : 1n)
  if (FLOAT.test(code)) return Number(code)
  if (code === 'None') return null
  const rest = code.replace(QUOTED, '').trim()
  if (rest === '') return code.match(QUOTED)?.map(unescaped).join('') ?? text
  return /^(?:True|False|[[{](?:[\d\s,:.[\]{}-]|True|False|None)*[\]}])$/.test(rest) ? code : text
}

const ESCAPES: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }

function unescaped(quoted: string): string {
  return quoted
    .slice(1, -1)
    .replace(/\\([\\'"abfnrtv]|[0-7]{1,3}|x[\da-fA-F]{2}|u[\da-fA-F]{4})/g, (_, code: string) => {
      if (/^[xu]/.test(code)) return String.fromCharCode(Number.parseInt(code.slice(1), 16))
      return /^\d/.test(code) ? String.fromCharCode(Number.parseInt(code, 8)) : (ESCAPES[code] ?? code)
    })
}
