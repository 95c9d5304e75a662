import { expect, it } from 'vitest'
import { moveLines } from '../../../src/cli/output/check-move.ts'

it('gives pods one line only if they are stranded for the same reason', () => {
  const findings = Object.entries({ a: 'needs a GPU', b: 'needs a GPU', c: 'needs zone 1' }).map(([name, summary]) => ({
    ...({ level: 'refusal', code: 'podStranded', subject: `pod shop/${name}`, remedy: null } as const),
    ...{ reason: `pod shop/${name} ${summary}`, summary },
  }))

  const lines = moveLines({ to: 'pool=new', newNodes: [], wouldFail: true, findings }, Infinity)

  expect(lines).toEqual(['Prevents the move', '  shop/a, shop/b needs a GPU', '  shop/c needs zone 1'])
})
