import { expect, it } from 'vitest'
import { problems } from '../../../scripts/checks/guides.mjs'

const changelog = { path: 'CHANGELOG.md', text: '## Unreleased\n\n## 0.10.0 - 2027-01-01\n' }
const limits = (count: number) => `## Limits\n\n${'- One.\n  - Its detail.\n'.repeat(count)}`

it.each([
  ['docs/a.md', 'See\n[why](adr/0001-plan.md).', 'docs/a.md:2: adr/0001-plan.md:'],
  ['docs/recipes/a.md', '[Formats](../contributors/internals.md#marks)', 'docs/recipes/a.md:1: ../contributors/'],
  ['docs/a.md', 'This needs 0.10.0.', 'docs/a.md:1: 0.10.0:'],
  ['docs/a.md', `# A\n\n${limits(6)}`, 'docs/a.md:3: 6 limits:'],
])('reports in %s: %j', (path, text, problem) => {
  expect(problems([changelog, { path, text }])).toEqual([expect.stringContaining(problem)])
})

it.each([
  ['docs/a.md', 'Kubernetes 1.34.3 and uutils 0.12.0, at 10.0.10.0. See [it](https://example.com/adr/1).'],
  ['docs/a.md', `${limits(5)}\n## More\n\n- Another list.\n`],
  ['docs/reference/a.md', `[Why](../adr/0001-plan.md), since 0.10.0.\n\n${limits(6)}`],
  ['docs/README.md', '[Decisions](adr)'],
])('allows in %s: %j', (path, text) => {
  expect(problems([changelog, { path, text }])).toEqual([])
})
