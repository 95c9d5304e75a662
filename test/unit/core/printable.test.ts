import { describe, expect, it } from 'vitest'
import { printable, printableIn, printableJson, printableLine } from '../../../src/core/text/printable.ts'

describe('text from outside noderoll in terminal output', () => {
  it.each([
    ['text in any script does not change', 'pod shop/web: größer, 節點 → 1 €', 'pod shop/web: größer, 節點 → 1 €'],
    ['an escape sequence', 'a\u001b[2Jb', 'a\\u001b[2Jb'],
    ['an escape sequence that writes to the clipboard', '\u001b]52;c;cm0=\u0007', '\\u001b]52;c;cm0=\\u0007'],
    ['an escape sequence that starts with a single control character', '\u009b2J', '\\u009b2J'],
    ['characters that delete other characters', 'no\b\b\u007fyes\r', 'no\\u0008\\u0008\\u007fyes\\u000d'],
    ['characters that change the writing direction', 'w-1\u202egpj.exe\u2066', 'w-1\\u202egpj.exe\\u2066'],
    ['invisible characters', 'w\u200b-1\ufeff', 'w\\u200b-1\\ufeff'],
    ['invisible characters above U+FFFF', 'w\u{e0041}', 'w\\udb40\\udc41'],
    ['half of a surrogate pair', 'w\ud800', 'w\\ud800'],
    ['line breaks and tabs do not change', 'a\n\tb', 'a\n\tb'],
  ])('is printed safely: %s', (_, text, shown) => {
    expect(printable(text)).toBe(shown)
  })

  it.each(['\n', '\r\n', '\t', '\u2028', '\u0085', '\v'])('stays on one line: %j becomes a space', (end) => {
    expect(printableLine(`drain${end}done`)).toBe('drain done')
  })

  it('is escaped everywhere in a nested value, including its keys', () => {
    const value = { 'a\u001b': [{ why: 'x\ny' }, null, 7, true], b: undefined }

    expect(printableIn(value)).toEqual({ 'a\\u001b': [{ why: 'x y' }, null, 7, true], b: undefined })
  })

  it('keeps its exact value in JSON, without control characters', () => {
    const value = { why: 'a\u001b[2J\u009b2J\u202e\u{e0041}\n"' }

    const text = printableJson(value, 2)

    expect(JSON.parse(text)).toEqual(value)
    expect(text).toMatch(/^[\n -~]*$/)
  })
})
