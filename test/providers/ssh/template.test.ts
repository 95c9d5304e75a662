import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { filledIn } from '../../../src/providers/ssh/ansible/template.ts'
import { commandFor } from '../../../src/providers/ssh/shell.ts'

const TEXT = `/readyz?verbose&a=b; it's  "$HOME" $& \`echo\` \\ *\nå`
const HOST = { name: 'w-1', variables: { text: TEXT, outer: '{{ inner }}', inner: '{{ a | b }}', own: '{{ own }}' } }

it.each([
  ['a\n{{ ansible_default_ipv4.address }}', 'env: line 2 contains a Jinja expression'],
  ['{{ text', 'a Jinja expression'],
  ['{% for host in groups.etcd %}', 'a Jinja statement'],
  ['{# note #}', 'a Jinja comment'],
  ["{{ lookup('env', 'HOME') }}", 'an Ansible lookup'],
  ['{{ outer }}', 'env uses {{ outer }}, which uses {{ inner }}, but its value contains a Jinja filter'],
  ['{{ own }}', 'refers to itself'],
  ['{{ constructor }}', 'no value for host w-1'],
])('refuses the template %j', (template, message) => {
  expect(() => filledIn(template, HOST, 'env')).toThrow(message)
})

it.each([
  ['{{ text }}', TEXT],
  ['{"subnet":{"cidr":"{{.PodCIDR}}"}}', '{"subnet":{"cidr":"{{.PodCIDR}}"}}'],
  ['{% raw %}{{ end }}{% endraw %}', '{{ end }}'],
])('fills in the template %j', (template, text) => {
  expect(filledIn(template, HOST, 'env')).toBe(text)
})

it.each([
  'printf %s {{ text }}',
  'printf %s "{{ text }}"',
  "printf %s '{{ text }}'",
  `: "it's" '"' \\' {{ text }}; printf %s {{ text }}`,
  `printf %s "$(printf %s '{{ text }}')"`,
  "# it's a comment\nprintf %s {{ text }}",
])('passes a value as data in the command %j', (template) => {
  expect(execFileSync('sh', ['-c', commandFor(template, HOST, 'health.command')], { encoding: 'utf8' })).toBe(TEXT)
})
