import { ApplicationFailure } from '@temporalio/common'
import { describe, expect, it } from 'vitest'
import { sayJson, sayPlainly } from '../../src/worker/telemetry.ts'

const TIME = 1_764_500_000_000_000_000n

describe('log lines', () => {
  const entry = (meta?: Record<string, unknown>) => ({
    level: 'INFO' as const,
    message: 'Evicting pod',
    timestampNanos: TIME,
    ...(meta === undefined ? {} : { meta }),
  })

  it('in JSON format are one object with all fields', () => {
    expect(JSON.parse(sayJson(entry({ node: 'w-1', attempt: 2, id: 7n, missing: undefined })))).toEqual({
      time: '2025-11-30T10:53:20.000Z',
      level: 'INFO',
      message: 'Evicting pod',
      node: 'w-1',
      attempt: 2,
      id: '7',
    })
  })

  it('in text format contain the time, level, message and fields', () => {
    expect(sayPlainly(entry({ node: 'w-1', pods: ['a'] }))).toBe(
      '2025-11-30T10:53:20.000Z INFO  Evicting pod node=w-1 pods=["a"]',
    )
    expect(sayPlainly(entry())).toBe('2025-11-30T10:53:20.000Z INFO  Evicting pod')
  })

  it('show a known failure as one sentence, and a stack trace only for an unexpected error', () => {
    const refusal = ApplicationFailure.nonRetryable('blocked by shop/web', 'DrainBlocked')

    expect(JSON.parse(sayJson(entry({ error: refusal }))).error).toBe('DrainBlocked: blocked by shop/web')
    expect(JSON.parse(sayJson(entry({ error: new TypeError('bug') }))).error).toMatch(/^TypeError: bug\n +at /)
  })

  it('escape control characters in text format, and preserve them in JSON format', () => {
    const why = 'a\u001b[2J\u009b1A'

    expect(sayPlainly(entry({ why }))).toMatch(/ why=a\\u001b\[2J\\u009b1A$/)
    expect(sayJson(entry({ why }))).toMatch(/^[ -~]+$/)
    expect(JSON.parse(sayJson(entry({ why }))).why).toBe(why)
  })

  it('omit the internal fields of the Temporal SDK', () => {
    expect(sayPlainly(entry({ target: 'temporalio_sdk_core', spanContexts: [] }))).not.toContain('target')
  })
})
