import { expect, it } from 'vitest'
import { inertEnd } from '../../../src/local/task-logs.ts'

it.each([
  ['colours', '\u001b[1;31mE:\u001b[0m no space', 'E: no space'],
  ['other control characters', 'a\u0008b\u202e', String.raw`a\u0008b\u202e`],
  ['a progress bar', '5%\r50%\rdone\r\n\r\n', 'done'],
  ['a command of GitHub', '::stop-commands::x', ': :stop-commands::x'],
  ['the same after another line break', 'a\u2028::error::x', 'a : :error::x'],
  ['commands inside a line', 'a ###[error]b ##vso[task.complete]', 'a ### [error]b ##vso [task.complete]'],
  ['a command with a colour in it', '#\u001b[0m#[group]', '## [group]'],
  ['options of apt and addresses', 'DPkg::Pre-Invoke on ::1', 'DPkg::Pre-Invoke on ::1'],
  ['a password', 'Err:1 https://ada:p@sx@mirror.example/a b@c', 'Err:1 https://mirror.example/*** b@c'],
  [
    'a token in the path',
    'Err:1 https://mirror.example:8443/abc/deb stable',
    'Err:1 https://mirror.example:8443/*** stable',
  ],
  ['a token in the fragment', 'http://[fd00::1]#abc', 'http://[fd00::1]/***'],
  ['a token after an @ in the path', 'https://mirror.example/a@abc/deb', 'https://***'],
  ['a quote in the token', "(https://mirror.example/a'bc).", '(https://mirror.example/***).'],
  ['two URLs without a space', 'https://a.example,https://b.example/abc', 'https://***'],
  ['a URL in JSON', String.raw`"https:\/\/mirror.example\/abc"`, '"https://mirror.example/***"'],
  [
    'a URL in a file name of apt',
    'open /var/lib/apt/lists/partial/mirror.example_abc_deb_InRelease failed',
    'open /var/lib/apt/lists/partial/mirror.example_*** failed',
  ],
  [
    'only a host',
    'see https://mirror.example/ or http://[fd00::1].',
    'see https://mirror.example/ or http://[fd00::1].',
  ],
  ['a / in the password', 'https://ada:12/sx@mirror.example/a', 'https://***'],
  ['a ? in the password', 'https://ada:s?x@mirror.example/a', 'https://***'],
  ['an @ in the query', 'https://mirror.example/a?user=a@example.com&token=abc', 'https://***'],
  ['a token as the user', 'git+ssh://token@mirror.example', 'git+ssh://mirror.example'],
  ['a signed URL', "get 'https://mirror.example/a?sv=1&sig=abc' failed", "get 'https://mirror.example/***' failed"],
  ['a password that is longer than a line', `https://a:${'b'.repeat(900)}@mirror.example`, 'https://mirror.example'],
  ['a long line', 'a'.repeat(900), `${'a'.repeat(300)}…`],
])('the end of a log is plain text with %s', (_, log, shown) => {
  expect(inertEnd(log)).toEqual([shown])
})
