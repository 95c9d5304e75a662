import { expect, it } from 'vitest'
import { isRebootUnsure } from '../../../src/core/tasks/unsure-reboot.ts'
import { rebootSignalIn } from '../../../src/providers/ssh/reboot-scripts.ts'

const signalOf = (running: string, installed: readonly string[], ...more: string[]) =>
  rebootSignalIn([`running ${running}`, ...installed.map((one) => `installed ${one}`), ...more].join('\n'))

it.each([
  ['6.1.0-9-amd64', '6.1.0-10-amd64'],
  ['6.1.0-50-cloud-amd64', '6.12.12+bpo-cloud-amd64'],
  ['6.12.63+deb13-amd64', '6.12.63+deb13+1-amd64'],
  ['6.8.0-99-generic', '6.11.0-17-generic'],
  ['5.14.0-427.el9.x86_64', '5.14.0-427.2.1.el9_4.x86_64'],
  ['5.14.0-427.13.1.el9_4.x86_64', '5.14.0-427.13.1.el9_4.0.1.x86_64'],
  ['6.1.94-99.176.amzn2023.aarch64', '6.1.102-108.177.amzn2023.aarch64'],
  ['5.14.21-150500.55.7-default', '5.14.21-150500.55.65-default'],
])('asks for a reboot from kernel %s to %s, and not back', (old, newer) => {
  const why = `it runs kernel ${old}, but ${newer} is installed`

  expect(signalOf(old, [newer, old], 'no')).toEqual({ kind: 'yes', why, nextKernel: newer })
  expect(signalOf(newer, [newer, old])).toEqual({ kind: 'no', isOnlyOfKernel: true })
  expect(['patch', 'own'].map((task) => isRebootUnsure(task, signalOf(newer, [newer])))).toEqual([false, true])
})

it.each([
  ['6.1.0-9-amd64', '6.1.0-10-rt-amd64'],
  ['6.1.0-9-amd64', '6.1.0-10-amd64.dpkg-tmp'],
  ['6.8.0-45-generic', '6.8.0-1016-aws'],
  ['6.6.31+rpt-rpi-v7', '6.6.31+rpt-rpi-v8'],
  ['5.14.0-427.el9.x86_64', '5.14.0-503.el9.x86_64+debug'],
  ['5.14.0-427.el9.x86_64', '5.15.0-200.el9uek.x86_64'],
  ['5.14.0-427.el9.x86_64', '0-rescue-9f3c'],
])('does not compare kernel %s with %s', (running, other) => {
  expect(signalOf(running, [running, other]).kind).toBe('no')
  expect(signalOf(running, [other]).kind).toBe('unknown')
})

it.each([
  ['runs its pinned kernel', 'no', ['installed 6.2', 'pinned 6.1\r']],
  ['does not run its pinned kernel', 'yes', ['pinned 6.0']],
  ['runs its pinned kernel, and has another reason', 'yes', ['pinned 6.1', 'yes']],
  ['has another build of its kernel', 'yes', ['rebuilt 6.1']],
  ['has a broken tool', 'unknown', ['unknown zypper']],
  ['has a broken tool and a newer kernel', 'yes', ['installed 6.2', 'unknown zypper']],
])('a host that %s answers %s', (_, kind, lines) => {
  expect(signalOf('6.1', ['6.1'], ...lines).kind).toBe(kind)
})

it.each(['yes', 'no', 'unknown'])('uses the answer %s of needrestart only if /boot gives none', (kind) => {
  const [running, other, newer] = ['6.12.25+rpt-rpi-2712', '6.12.25+rpt-rpi-v8', '6.12.34+rpt-rpi-2712']

  expect(signalOf(running, [running, other], `needrestart ${kind}`)).toEqual({ kind: 'no' })
  expect(signalOf(running, [running, newer], `needrestart ${kind}`).kind).toBe('yes')
  expect(signalOf(running, [], `needrestart ${kind}`).kind).toBe(kind)
})
