import { isIPv6 } from 'node:net'
import { MOST } from './limits.ts'

const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ'

/** Reads a host of an inventory, such as `w-[01:20]:2222`, `2001:db8::1` or `[2001:db8::1]:2222`. */
export function hostsOfPattern(pattern: string): { readonly names: string[]; readonly port: string | null } {
  const withPort = /^\[(.+)\]:(\d+)$/.exec(pattern) ?? /^((?:[^:[\]]|\[[^\]]*\])+):(\d+)$/.exec(pattern)
  const names = expanded(withPort?.[1] ?? pattern)
  if (names.some((name) => !isIPv6(name) && /^$|^---$|[\s:=[\]{}\0]/.test(name)))
    throw new Error('a host is not valid; write a name or an address, with an optional :PORT')
  return { names, port: withPort?.[2] ?? null }
}

function expanded(pattern: string): string[] {
  const found = /^(.*?)\[(\w*):(\w*)(?::(\d+))?\](.*)$/.exec(pattern)
  if (found === null) return [pattern]
  const [, before, first, last = '', step = '1', after = ''] = found
  const ends = expanded(after)
  const parts = range(first || '0', last, Number(step), MOST.hosts / ends.length)
  return parts.flatMap((part) => ends.map((end) => `${before}${part}${end}`))
}

function range(first: string, last: string, step: number, most: number): string[] {
  const isLetters = /^[a-z]:[a-z]$/i.test(`${first}:${last}`)
  const place = (text: string): number => (isLetters ? LETTERS.indexOf(text) : Number(text || Number.NaN))
  const width = /^0./.test(first) ? first.length : 0
  const length = Math.floor((place(last) - place(first)) / step) + 1
  if (step > 0 && length > most) throw new Error(`a range has more than ${MOST.hosts} hosts; correct its end`)
  if (!(length > 0 && step > 0) || (width > 0 && last.length !== width))
    throw new Error('a range of hosts is not valid; write it like [1:20], [01:20:2] or [a:f]')
  const places = Array.from({ length }, (_, at) => place(first) + at * step)
  return places.map((at) => (isLetters ? LETTERS.charAt(at) : String(at).padStart(width, '0')))
}
