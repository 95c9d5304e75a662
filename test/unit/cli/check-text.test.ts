import { existsSync } from 'node:fs'
import { expect, it } from 'vitest'
import { checkText } from '../../../src/cli/output/check-text.ts'
import { type CheckFinding, type CheckKind, type CheckReport, CODES } from '../../../src/core/check/report.ts'

const nodes = Array.from({ length: 30 }, (_, index) => `ip-10-0-100-${index}.eu-central-1.compute.internal`)
const findings = (Object.keys(CODES) as CheckKind[]).flatMap((kind) =>
  CODES[kind].flatMap((code) =>
    nodes.map((node, index): CheckFinding => {
      const subject = `Deployment ${'long-name-'.repeat(4)}/${code}-${index}`
      return {
        kind,
        code,
        subject,
        nodes: [node],
        reason: 'a cause',
        remedy: 'A remedy',
        plain: 'yes',
        noderoll: 'maybe',
      }
    }),
  ),
)
const WORST: CheckReport = {
  context: 'arn:aws:eks:eu-central-1:000000000000:cluster/production',
  nodes,
  virtualNodes: ['fargate'],
  cordonedNodes: nodes,
  managedBy: [],
  isBlocked: true,
  findings,
  unchecked: [{ resource: 'resourcequotas', question: 'a question' }],
  nextDrain: { arguments: nodes.slice(0, 1), needsFix: true },
}

it('fits each kind of finding into 80 by 24, beside the command and the next prompt', () => {
  const text = checkText(WORST, false, [])

  expect(text.split('\n').length).toBeLessThanOrEqual(22)
  expect(text.split('\n').filter(({ length }) => length > 80)).toEqual([])
  expect(text).toMatch(
    /Blocks a drain.*allows no eviction.* 30 +0-30\n.*Loses data\n {2}A claim.*Goes down\n {2}An ev/s,
  )
  expect(text).toMatch(/Incomplete: you may not read resourcequotas/)
})

it('names the cordoned nodes, the kinds of workloads, and a file that exists in any folder', () => {
  const unchecked = [{ resource: 'workloads', question: 'a question' }] as const

  const text = checkText({ ...WORST, cordonedNodes: ['w-1'], unchecked }, false, []).replace(/\s+/g, ' ')

  expect(text).toMatch(/stay cordoned.*: w-1/)
  expect(text).toContain('statefulsets')
  const [path = ''] = /\/\S+read-only\.yaml/.exec(text) ?? []
  expect(existsSync(path)).toBe(true)
})

it('does not advise a further PDB for a group of workloads, of which some may have one', () => {
  const outages = findings.filter(({ kind }) => kind === 'outage')

  expect(checkText({ ...WORST, findings: outages }, false, [])).not.toMatch(/add a PDB/i)
})

it('lists each finding with --verbose', () => {
  const text = checkText(WORST, true, [])

  expect(findings.filter(({ subject }) => !text.includes(`${subject} `))).toEqual([])
})

it('says a cause and its remedy once for all its findings, and what happens only with kubectl', () => {
  const singles = findings
    .filter(({ code }) => code === 'singleReplica')
    .map((one) => ({ ...one, noderoll: 'no' as const }))

  const text = checkText({ ...WORST, findings: singles }, true, [])

  expect(text.match(/Why: a cause\.\n +When: only with kubectl\.\n +Fix: A remedy/g)).toHaveLength(1)
})

it('names the blocked nodes in its first line and beside the block, although their names are long', () => {
  const blocks = findings.filter(({ code }) => code === 'podWithoutController').slice(0, 2)

  const [head, rows] = checkText({ ...WORST, findings: blocks }, false, []).split(/\n +with +with\n/)

  expect(head?.replace(/\s+/g, ' ')).toContain(`fails on ${nodes[0]}, ${nodes[1]}`)
  expect(rows).toContain(`(${nodes[0]})`)
})

it('leaves room for the warnings above it', () => {
  const warnings = ['a warning', 'another warning']

  expect(checkText({ ...WORST, warnings }, false, []).split('\n').length).toBeLessThanOrEqual(20)
})

it('offers only the drain for managed nodes, and ends with it', () => {
  for (const isVerbose of [false, true]) {
    const text = checkText({ ...WORST, managedBy: ['EKS'] }, isVerbose, ['--context', 'prod'])

    expect(text).not.toContain('noderoll init')
    expect(text.split('\n').at(-1)).toBe(`  noderoll drain ${nodes[0]} --context prod`)
  }
})

it('shares the screen between a move and the other findings', () => {
  const ofMove = findings.slice(0, 30).map((one, at) => ({ ...one, level: 'refusal' as const, reason: `cause ${at}` }))
  const move = { to: 'pool=new', newNodes: [], wouldFail: true, findings: ofMove }

  const text = checkText({ ...WORST, move }, false, [])

  expect(text.split('\n').length).toBeLessThanOrEqual(22)
  expect(text).toMatch(/Prevents the move\n {2}cause 0.* more findings about the move.*Blocks a drain/s)
  expect(checkText({ ...WORST, move }, true, [])).toContain('cause 29')
})
