import { describe, expect, it } from 'vitest'
import { inMarkdown } from '../../../src/core/text/printable.ts'

describe('text from outside noderoll in Markdown output', () => {
  it.each([
    ['names and sentences do not change', 'pod shop/web-1 (2 of 3): 50 %', 'pod shop/web-1 (2 of 3): 50 %'],
    ['links', '[log in](https://evil.example)', '\\[log in\\](https\\://evil.example)'],
    [
      'URLs and mail addresses',
      'HTTP://a.example mailto:a@b.example',
      'HTTP\\://a.example mailto\\:a@&#8288;b.example',
    ],
    ['names that begin with www', 'see www.example.org/fix', 'see www\\.example.org/fix'],
    ['mail addresses without a scheme', 'a@b_c.example', 'a@&#8288;b\\_c.example'],
    ['mentions', '@admin (@org/team)', '@&#8288;admin (@&#8288;org/team)'],
    ['a user at a host and a digest do not change', 'me@laptop web@sha256:1f', 'me@laptop web@sha256:1f'],
    ['images', '![x](y)', '!\\[x\\](y)'],
    ['HTML', '<a href="x">&lt;', '\\<a href="x"\\>\\&lt;'],
    ['emphasis, code and formulas', '*a* _b_ `c` ~~d~~ $e$', '\\*a\\* \\_b\\_ \\`c\\` \\~\\~d\\~\\~ \\$e\\$'],
    ['column separators of tables, even after a backslash', 'a | b \\| c', 'a \\| b \\\\\\| c'],
    ['line breaks, headings and table rows', 'a\n# b\r\n| c |', 'a # b \\| c \\|'],
    ['escape codes', '\u001b[0m', '\\\\u001b\\[0m'],
  ])('is escaped: %s', (_, text, expected) => {
    expect(inMarkdown(text)).toBe(expected)
  })
})
