import { expect, it } from 'vitest'
import { inDrainOptions } from '../../../src/core/text/drain-options.ts'

it.each([
  ['raise drain.timeout.', 'raise --timeout.'],
  ['it needed longer than 10m (workloads.timeout)', 'it needed longer than 10m (--ready-timeout)'],
  ['To evict it, use drain.emptyDir: delete', 'To evict it, use --delete-emptydir-data'],
  ['or use drain.barePods: evict', 'or use --force'],
  ['use drainNodes.autoscaler: true, if one adds nodes', 'use --autoscaler, if one adds nodes'],
  ['acceptDataLoss allows that', '--accept-data-loss allows that'],
  ['set verify.testPod.image', 'set --test-image'],
  ['set verify.testPod.namespace', 'set --test-namespace'],
  ['set verify.testPod to false', 'add --may-lose test-pod/start'],
  ['select it in workloads.skip', 'select it in workloads.skip (in a spec for -f)'],
])('the command names the option in "%s"', (text, expected) => {
  expect(inDrainOptions(text)).toBe(expected)
})

it.each([
  'grant the role in deploy/drain.yaml',
  'see docs/applications.md',
  'the label kubernetes.io/hostname',
  'the taint node.kubernetes.io/unreachable',
  'https://kubernetes.default.svc',
  'pod shop/drain.timeout',
  'noderoll drain -f drain.yaml',
])('the command does not change "%s"', (text) => {
  expect(inDrainOptions(text)).toBe(text)
})
