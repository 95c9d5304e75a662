import { expect, it } from 'vitest'
import { smallerNodes } from '../../../src/core/capacity/smaller-nodes.ts'
import { sizeInName } from '../../../src/core/program/size-name.ts'
import { aNode } from '../../support/builders.ts'

const size = (offering = '') => ({ offering, cpu: null, memoryMiB: null, ...sizeInName(offering) })

it.each([
  [['8cpu-16gib'], /^$/],
  [['2cpu-16gib'], /^attention: a, b become smaller: 4 CPUs and 8 GiB → 2 CPUs and 16 GiB$/],
  [['8cpu-16gib', '4cpu-4gib'], /^attention: if 8cpu-16gib is not available, a, b become smaller/],
  [['2cpu-4gib', '8cpu-16gib'], /^warning: .* because 2cpu-4gib is the first size in the list$/],
  [['4cpu-8mib'], /^warning: .* and 8 MiB. That is too little/],
])('the plan says whether 4cpu-8gib shrinks with %j', ([to, ...others], text) => {
  const resize = { pool: 'worker', from: size('4cpu-8gib'), to: size(to), fallbacks: others.map(size) }
  const findings = smallerNodes(['a', 'b'].map((name) => ({ ...resize, node: aNode(name) })))

  expect(findings.map(({ level, reason }) => `${level}: ${reason}`).join()).toMatch(text)
})

it('the plan names only the smaller node if two scale sets of a pool get different sizes', () => {
  const resize = { pool: 'worker', from: size('4cpu-8gib'), fallbacks: [] }
  const resizes = ['8cpu-16gib', '2cpu-4gib'].map((to, at) => ({ ...resize, node: aNode(`w-${at}`), to: size(to) }))

  expect(smallerNodes(resizes)).toMatchObject([{ subject: 'w-1' }])
})
