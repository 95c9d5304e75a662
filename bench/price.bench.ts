// Counts the refusals without real data, and the real data without a refusal, in common installations (price/README.md).

import { Command } from 'commander'
import { figure } from './figure.ts'
import { type Group, installationsOf, TUNED } from './price/installations.ts'
import { type Price, priceOf } from './price/judge.ts'
import { rulesOf } from './price/rules-of-version.ts'

const LISTS = {
  refusedWithoutData: 'workloads_refused_without_data',
  needlessFolders: 'workloads_with_needless_folders',
  unprotected: 'workloads_unprotected',
  doubtedWithoutData: 'workloads_doubted_without_data',
  mistakenKinds: 'mistaken_kinds',
  barePods: 'bare_pods',
} as const

const options = new Command('npm run bench -- price')
  .option('--untuned', 'Also measure the charts that the rules were not tuned to')
  .option('--rules <VERSION>', 'Ask the rules of this release or commit')
  .option('--tiny', 'Has no effect, because the benchmark is short')
  .parse()
  .opts<{ untuned?: true; rules?: string }>()

const rules = options.rules === undefined ? undefined : await rulesOf(options.rules)
const groups: readonly Group[] = options.untuned ? [...TUNED, 'untuned'] : TUNED

for (const group of groups) {
  const installations = installationsOf(group)
  const prices = installations.map((one) => ({ name: one.name, ...priceOf(one, rules) }))
  for (const price of prices) console.error(detailsOf(price))
  const count = (metric: string, value: number): void => figure('price', `${group}_${metric}`, value, 'count')
  const countIf = (metric: string, is: (price: Price) => boolean): void => count(metric, prices.filter(is).length)
  count('installations', installations.length)
  count('workloads', sum(installations.map(({ workloads, omitted }) => Object.keys(workloads).length + omitted)))
  countIf('with_data', ({ hasData }) => hasData)
  countIf('refused', ({ isRefused }) => isRefused)
  countIf('refused_without_data', ({ isRefused, hasData }) => isRefused && !hasData)
  countIf('wrong_all_clears', ({ isWronglyCleared }) => isWronglyCleared)
  for (const [list, metric] of lists()) count(metric, sum(prices.map((price) => price[list].length)))
}

function detailsOf(price: Price & { readonly name: string }): string {
  return [
    `${price.name}: ${price.isRefused ? 'refused' : 'passes'}, ${price.hasData ? 'with' : 'without'} real data`,
    ...lists().flatMap(([list, metric]) => price[list].map((entry) => `${metric} ${entry}`)),
    ...(price.isWronglyCleared ? ['wrong_all_clears'] : []),
  ].join('\n  ')
}

function lists(): [keyof typeof LISTS, string][] {
  return Object.entries(LISTS) as [keyof typeof LISTS, string][]
}

function sum(values: readonly number[]): number {
  return values.reduce((all, value) => all + value, 0)
}
