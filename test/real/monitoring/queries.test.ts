import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Prometheus, startPrometheus } from '../../support/endpoints/prometheus.ts'

let prometheus: Prometheus
beforeAll(async () => {
  prometheus = await startPrometheus()
  await prometheus.expose('errors{app="a"} 0.5\nerrors{app="b"} 1e21')
})
afterAll(() => prometheus?.stop())

it.each([
  ['sort(last_over_time(errors[9m]))', [0.5, 1e21]],
  ['erors', []],
  ['1 + 1', [2]],
  ['vector(0) / 0', [Number.NaN]],
  ['vector(1) / 0', [Number.POSITIVE_INFINITY]],
  ['-1 / 0', [Number.NEGATIVE_INFINITY]],
])('Prometheus answers %s with %s', async (query, values) => {
  expect((await prometheus.query(query)).map(({ value }) => value)).toEqual(values)
})

it.each([
  ['sum(', 'parse error'],
  ['errors[5m]', 'one number for each series'],
])('the query %s is refused', async (query, why) => {
  await expect(prometheus.query(query)).rejects.toMatchObject({
    kind: 'refused',
    message: expect.stringContaining(why),
  })
})
