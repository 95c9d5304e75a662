import { type Expected, withType } from './expected.ts'
import { mistakeAt } from './file-error.ts'
import type { WrittenScalar } from './written.ts'

/** Reads a scalar as the type that its field has. Returns any other value unchanged, so that the schema refuses it. */
export function scalarAs(expected: Expected, written: WrittenScalar, path: string, file: string): unknown {
  const { text, value } = written
  const trimmed = text.trim()
  const choice = expected.flatMap((form) => form.enum ?? [form.const]).find((one) => one === trimmed)
  if (choice !== undefined) return choice
  if (withType(expected, 'boolean').length > 0) {
    if (/^(true|yes|on)$/i.test(trimmed)) return true
    if (/^(false|no|off)$/i.test(trimmed)) return false
  }
  if (withType(expected, 'number', 'integer').length > 0) {
    mustBeOneNumber(expected, written, path, file)
    if (typeof value === 'number') return value
    if (/^[-+]?\d+(\.\d+)?$/.test(trimmed)) return Number(trimmed)
    if (/^\d+\s*%$/.test(trimmed)) return trimmed.replace(/\s/g, '')
    const [, size, prefix] = /^(\d+(?:\.\d{1,2})?)\s*([GT])iB?$/i.exec(trimmed) ?? []
    if (prefix !== undefined && path.endsWith('GiB')) return Number(size) * (prefix.toUpperCase() === 'T' ? 1024 : 1)
    return typeof value === 'string' ? trimmed : value
  }
  // Ansible and Kubernetes read the mode 420 as a decimal number, but chmod reads it as an octal one.
  if (expected.some(({ title }) => title === 'octal mode') && !text.startsWith('0')) return value
  return withType(expected, 'string').length > 0 ? text : value
}

function mustBeOneNumber(expected: Expected, { text, line }: WrittenScalar, path: string, file: string): void {
  if (/^0+[1-7][0-7]+$/.test(text)) {
    const what = `${path} can mean ${Number(text)} or, as an octal number, ${Number.parseInt(text, 8)}`
    throw mistakeAt(file, line, what, 'remove the leading zero')
  }
  const isUsuallyWhole = expected.some(
    ({ type, title = '' }) => type === 'integer' || /^(duration|integer)/.test(title),
  )
  if (isUsuallyWhole && /^[1-9]\d{0,2}\.\d\d0$/.test(text)) {
    throw mistakeAt(file, line, `${path} can mean ${Number(text)} or ${text.replace('.', '')}`, 'write one of these')
  }
}
