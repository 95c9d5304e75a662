import { readFileSync, writeFileSync } from 'node:fs'
import { gunzipSync, gzipSync } from 'node:zlib'
import { Client } from '@temporalio/client'
import { afterAll, expect } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.js'
import { byName } from '../../../src/core/cluster/order.js'
import type { RolloutBed } from '../../support/rollout/rollout-bed.js'
import { RECORDED_RELEASE, releasesFrom } from '../releases.js'
import { startWorkerOf } from '../upgrade-bed.js'
import { comparable } from './comparable.js'
import { CHANGED_AFTER } from './known-differences.js'

/**
 * Compares answers with those of the releases. During `npm run record-release`, asks a worker of that release instead,
 * and saves its answers. Create it inside `describeRollout`.
 */
export class RecordedAnswers {
  readonly #bed: RolloutBed
  readonly #found: Record<string, unknown> = {}
  readonly #recorded

  constructor(bed: RolloutBed, subject: string) {
    const fileOf = (release: string) => new URL(`../fixtures/${release}-${subject}.json.gz`, import.meta.url)
    this.#bed = bed
    this.#recorded = (RECORDED_RELEASE ? [] : releasesFrom('d6cf829c')).map((release) => {
      const answers: Record<string, unknown> = JSON.parse(
        gunzipSync(readFileSync(fileOf(release))).toString(),
        inFixedOrder,
      )
      return { release, answers, fields: new Set(fieldsOf(Object.values(answers), '')) }
    })
    afterAll(() => {
      if (RECORDED_RELEASE) writeFileSync(fileOf(RECORDED_RELEASE), gzipSync(JSON.stringify(this.#found)))
    })
  }

  async startWorker(): Promise<void> {
    await (RECORDED_RELEASE ? startWorkerOf(this.#bed, RECORDED_RELEASE) : this.#bed.startWorker())
  }

  /** Runs a workflow that changes nothing. Its history is not replayed, because that would double the CPU time. */
  ask(type: 'planRollout' | 'clusterStatus', input: object): Promise<object> {
    const { client, namespace, taskQueue } = this.#bed
    const { workflow } = new Client({ connection: client.connection, namespace })
    return workflow.execute(type, { taskQueue, workflowId: type, args: [input] })
  }

  /** Ignores the fields that the release has in none of its answers, because later versions may add fields. */
  expectSame(question: string, answer: object): void {
    const found = JSON.parse(withoutChance(JSON.stringify(answer, inFixedOrder)))
    this.#found[question] = found
    for (const { release, answers, fields } of this.#recorded) {
      const known = releasesFrom(release).flatMap((one) => CHANGED_AFTER[one] ?? [])
      if (known.some(({ questions }) => questions?.some((pattern) => pattern.test(question)))) continue
      const onlyRefusals = known.some((one) => one.onlyRefusals?.(answers[question] ?? {}))
      const [now, before] = [found, answers[question]].map((one) =>
        comparable(question, onlyRefusals ? refusalsOf(one) : one, known),
      )
      expect.soft(withFields(now, fields, ''), `${release}: ${question}`).toEqual(before)
    }
  }
}

function refusalsOf({ refusals, findings }: PlanReport): object {
  return {
    refusals: refusals.filter((one) => one.startsWith('pools.')),
    findings: findings?.filter(({ code }) => code === 'settingsRefused'),
  }
}

/** A worker lists these nodes in the order of its cache. */
function inFixedOrder(key: string, value: unknown): unknown {
  return key === 'marked' && Array.isArray(value) ? value.toSorted(byName) : value
}

/** Replaces the values that differ from run to run. */
function withoutChance(text: string): string {
  return text
    .replaceAll(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, 'UUID')
    .replaceAll(/\d{4}-\d\d-\d\d[T ][\d:.]+Z/g, 'TIME')
    .replaceAll(/\d+(\.\d+){3}(:\d+)?/g, 'ADDRESS')
}

function fieldsOf(value: unknown, path: string): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => fieldsOf(item, path))
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, inner]) => [`${path}.${key}`, ...fieldsOf(inner, `${path}.${key}`)])
}

function withFields(value: unknown, fields: ReadonlySet<string>, path: string): unknown {
  if (Array.isArray(value)) return value.map((item) => withFields(item, fields, path))
  if (typeof value !== 'object' || value === null) return value
  const known = Object.entries(value).filter(([key]) => fields.has(`${path}.${key}`))
  return Object.fromEntries(known.map(([key, inner]) => [key, withFields(inner, fields, `${path}.${key}`)]))
}
