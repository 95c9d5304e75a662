import { describeBadNodes } from '../../support/strategies/bad-nodes.ts'

// test/real/ssh/bad-nodes.test.ts runs the same table for `services`, which needs hosts with systemd.
for (const way of ['restart', 'reimage', 'replace', 'replace without surge'] as const) describeBadNodes(way)
