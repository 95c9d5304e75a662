import { describe, expect, it } from 'vitest'
import { markSpareChange, SPARE_MARK, unmarkSpareChange } from '../../../src/core/groups/spare-mark.ts'

describe('the protection of a spare', () => {
  const KEEP = 'cluster-autoscaler.kubernetes.io/scale-down-disabled'

  it('B54 keeps a value that another client has written in the meantime', () => {
    const annotations = { [KEEP]: 'false', [SPARE_MARK]: '' }

    expect(unmarkSpareChange({ annotations })).toEqual({ annotations: { [SPARE_MARK]: null } })
  })

  it('B54 is not written twice, so that it keeps the first value', () => {
    expect(markSpareChange({ annotations: { [KEEP]: 'true', [SPARE_MARK]: 'false' } })).toBeNull()
  })
})
