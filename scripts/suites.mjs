// Defines which command runs which tests. This file uses only built-in Node.js modules, because it is loaded before
// the npm packages are installed.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from './install.mjs'

/**
 * Each suite also runs the suites above it. The longest path that matches a test file decides. So CI is a fixed set:
 * a new file runs only before a release, unless this table names the file or its folder. Slow files come first.
 */
export const SUITES = {
  // `npm run test:unit`
  unit: ['test/unit/'],
  // `npm test`: the main job with each provider that needs no root, the output of the CLI, and cheap tests.
  test: [
    'test/rollout/change/cloudstack.test.ts',
    'test/rollout/open-change/workloads.test.ts',
    'test/rollout/change/success.test.ts',
    'test/rollout/change/azure-vm.test.ts',
    'test/rollout/replace/surge.test.ts',
    'test/rollout/replace/in-place.test.ts',
    'test/rollout/jobs/reboot.test.ts',
    'test/rollout/jobs/undo.test.ts',
    'test/rollout/drain/drain.test.ts',
    'test/rollout/release/cancel.test.ts',
    'test/rollout/steering/stages.test.ts',
    'test/cli/change-text.test.ts',
    'test/cli/help.test.ts',
    'test/cli/job-options.test.ts',
    'test/cli/progress-lines.test.ts',
    'test/cli/result-text.test.ts',
    'test/cli/terminal-text.test.ts',
    'test/cli/validate.test.ts',
    'test/activities/attempt.test.ts',
    'test/activities/long-waits.test.ts',
    'test/activities/machine-act.test.ts',
    'test/providers/azure-vm/contract.test.ts',
    'test/providers/azure-vmss/contract.test.ts',
    'test/providers/azure-vmss/image-versions.test.ts',
    'test/providers/cloudstack/contract.test.ts',
    'test/providers/cloudstack/machines.test.ts',
    'test/providers/endpoints/endpoints.test.ts',
    'test/providers/simulated.test.ts',
    'test/providers/ssh/inventory.test.ts',
    'test/providers/ssh/release.test.ts',
    'test/compatibility/stored.test.ts',
    'test/worker/config.test.ts',
    'test/worker/world.test.ts',
    'test/client/connection-settings.test.ts',
  ],
  // `.ci/run`: the main good and bad case of each provider and job, and a test of each guarantee.
  ci: [
    'test/cli/commands.test.ts',
    'test/rollout/drain/operator-budgets.test.ts',
    'test/rollout/drain/ingress.test.ts',
    'test/rollout/drain/tied-pods.test.ts',
    'test/rollout/living/last-working.test.ts',
    'test/rollout/living/spread.test.ts',
    'test/rollout/living/slow-start.test.ts',
    'test/rollout/living/whole-cluster.test.ts',
    'test/rollout/living/crash-loops.test.ts',
    'test/rollout/drain/parallel.test.ts',
    'test/rollout/temporal/',
    'test/rollout/workloads/shrink.test.ts',
    // Upgrades, crashes and random troubles.
    'test/compatibility/steering.test.ts',
    'test/compatibility/recording/steering.test.ts',
    'test/compatibility/plans/plans.test.ts',
    'test/compatibility/undo.test.ts',
    'test/faults/rollout/azure-crash.test.ts',
    'test/faults/chains/lane-1.test.ts',
    'test/faults/chains/lane-2.test.ts',
    'test/faults/random/restart.test.ts',
    // The commands, as the manual prints them.
    'test/cli/readme.test.ts',
    'test/recipes/resize.test.ts',
    'test/recipes/canary.test.ts',
    'test/local/',
    'test/cli/stock-lines.test.ts',
    'test/cli/stock-ways-out.test.ts',
    // Rollouts.
    'test/rollout/jobs/many-hosts.test.ts',
    'test/rollout/replace/refusals.test.ts',
    'test/rollout/start/refusals.test.ts',
    'test/notices/events.test.ts',
    'test/rollout/open-change/accept.test.ts',
    'test/rollout/release/release-cluster.test.ts',
    'test/rollout/control-plane/azure-control.test.ts',
    'test/rollout/plan/budgets.test.ts',
    'test/rollout/replace/data-loss.test.ts',
    'test/rollout/verify/bad-nodes.test.ts',
    'test/rollout/plan/plan-status.test.ts',
    'test/rollout/steering/hooks.test.ts',
    'test/rollout/start/access.test.ts',
    'test/rollout/steering/gates.test.ts',
    'test/rollout/monitoring/notifications.test.ts',
    'test/rollout/steering/schedule.test.ts',
    'test/rollout/plan/can-start.test.ts',
    'test/rollout/replace/zones.test.ts',
    // Hosts, a real control plane, the chart, and real kubelets.
    'test/real/ssh/tasks.test.ts',
    'test/real/ssh/services.test.ts',
    'test/real/ssh/patch.test.ts',
    'test/real/ssh/faults.test.ts',
    'test/real/ssh/kubeadm-programs.test.ts',
    'test/real/ssh/task-upgrade.test.ts',
    'test/real/etcd/rollout.test.ts',
    'test/real/libvirt/',
    'test/real/ssh/reboot.test.ts',
    'test/real/ssh/openssh.test.ts',
    'test/real/install/chart.test.ts',
    'test/rollout/drain/start-first.test.ts',
    'test/activities/eviction-api.test.ts',
    'test/cluster/upgrade.test.ts',
    // Cheap tests.
    'test/compatibility/surface.test.ts',
    'test/compatibility/programs.test.ts',
    'test/compatibility/frozen.test.ts',
    'test/compatibility/newer-record.test.ts',
    'test/client/',
    'test/demo/applications.test.ts',
    'test/demo/temporal-cli.test.ts',
    'test/providers/',
    'test/support/',
    'test/activities/check-job.test.ts',
    'test/cli/foreign-text.test.ts',
    'test/cli/lines-view.test.ts',
    'test/cli/live-text.test.ts',
    'test/cli/pages.test.ts',
    'test/cli/spec-argument.test.ts',
    'test/worker/log.test.ts',
  ],
  // `npm run test:release`: all other tests. The folders that are named here begin first, because they are slow.
  release: [
    'test/faults/chaos/',
    'test/faults/chains/',
    'test/faults/random/',
    'test/faults/',
    'test/real/install/',
    'test/real/ssh/',
    'test/providers/endpoints/azure-identity.test.ts',
    'test/',
  ],
}

/** These tests run on the embedded Kubernetes, and `npm run test:real` runs them on a real control plane. */
export const ON_BOTH = [
  'test/activities/drain-answers.test.ts',
  'test/activities/eviction-api.test.ts',
  'test/providers/kubernetes/',
  'test/rollout/drain/start-first.test.ts',
  'test/simulation/kubelets.test.ts',
  'test/simulation/kubernetes/',
  'test/simulation/pods.test.ts',
]

/** The parts for the files that `npm test` does not run. The longest path that matches a test file decides. */
const FOLDERS = {
  features: ['test/'],
  faults: ['test/faults/'],
  random: ['test/faults/random/'],
  chaos: ['test/faults/chaos/'],
  chains: ['test/faults/chains/'],
  compatibility: ['test/compatibility/'],
  real: ['test/real/'],
  ssh: ['test/real/ssh/'],
  cluster: ['test/cluster/'],
}

/** The parts that share their servers, and so one run of vitest. `long` has the numbers of random cases for a release. */
const RUNS = {
  embedded: {
    script: 'test',
    parts: ['features', 'faults', 'random', 'chaos', 'chains', 'compatibility'],
    long: { NODEROLL_RANDOM_CASES: '50', NODEROLL_CHAOS_RUNS: '30', NODEROLL_CHAIN_CASES: '500' },
  },
  'real and ssh': { script: 'test:real', parts: ['real', 'ssh'], long: { NODEROLL_RANDOM_CASES: '20' } },
  cluster: { script: 'test:cluster', parts: ['cluster'], long: {} },
}

/** The options of each demo. CI runs the first one. */
export const DEMOS = [
  '',
  '--provider azure-vm',
  '--provider azure-vmss',
  '--provider azure-vmss --notice',
  '--provider cloudstack',
  '--provider ssh',
  '--provider ssh --task patch',
  '--kubernetes real',
  '--fail drain',
  '--fail start',
  '--fail capacity',
  '--fail canary',
]

/** @returns {string[]} */
export function testFiles() {
  return readdirSync(join(ROOT, 'test'), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.test.ts'))
    .map((path) => `test/${path.replaceAll('\\', '/')}`)
    .sort()
}

/** @returns {string[]} */
export function benchmarks() {
  return readdirSync(join(ROOT, 'bench'))
    .filter((file) => file.endsWith('.bench.ts'))
    .map((file) => file.replace('.bench.ts', ''))
}

/**
 * @param {keyof typeof SUITES} suite
 * @param {readonly string[]} files
 * @returns {string[]}
 */
export function filesOf(suite, files) {
  const order = Object.keys(SUITES)
  return files.filter((file) => order.indexOf(rowOf(SUITES, file)) <= order.indexOf(suite))
}

/**
 * @param {'ci' | 'release'} suite
 * @param {readonly string[]} files
 * @returns {string[]} the names that select some commands or files of the suite
 */
export function partsOf(suite, files) {
  const all = ['check', 'test', ...Object.keys(FOLDERS), 'benchmarks', 'demos']
  return all.filter((part) => commandsOf(suite, files, [part]).length > 0)
}

/**
 * Returns the commands of a suite, in their order. A part without files has no command.
 * @param {'ci' | 'release'} suite
 * @param {readonly string[]} files
 * @param {readonly string[]} [wanted] only these parts. Default: all
 * @returns {import('./run-commands.mjs').Command[]}
 */
export function commandsOf(suite, files, wanted = []) {
  const isRelease = suite === 'release'
  const isWanted = (/** @type {string} */ part) => wanted.length === 0 || wanted.includes(part)
  const all = filesOf(suite, files)
  const quick = filesOf('test', files)
  const onBoth = all.filter((file) => ON_BOTH.some((path) => file.startsWith(path)))
  // In CI, the run on the real control plane is enough.
  const rest = all.filter((file) => !quick.includes(file) && (isRelease || !onBoth.includes(file)))
  const tests = Object.entries(RUNS).map(([name, { script, parts, long }]) => {
    const own = parts
      .filter(isWanted)
      .flatMap((part) => [...rest.filter((file) => rowOf(FOLDERS, file) === part), ...(part === 'real' ? onBoth : [])])
    return {
      ...npmRun(name, script),
      files: own,
      env: isRelease ? long : { NODEROLL_VARIANTS: 'none' },
      printsCount: true,
    }
  })
  /** @type {import('./run-commands.mjs').Command[]} */
  const commands = [
    { ...npmRun('check', 'check'), isRequired: true },
    { ...npmRun('test', 'test'), files: quick, printsCount: true },
    ...tests,
    ...(isRelease ? benchmarks() : []).map((name) => npmRun('benchmarks', 'bench', name, '--tiny')),
    ...(isRelease ? DEMOS : DEMOS.slice(0, 1)).map(demo),
  ]
  return commands.filter(({ part, files: own }) => own?.length !== 0 && (part in RUNS || isWanted(part)))
}

/**
 * @param {string} options
 * @returns {import('./run-commands.mjs').Command}
 */
function demo(options) {
  const command = npmRun('demos', 'demo', ...(options.match(/\S+/g) ?? []))
  // A demo that crashes also exits with 1, but does not print this line.
  return options.includes('--fail') ? { ...command, failsWith: 'The rollout ended with exit code 1' } : command
}

/**
 * @param {string} part
 * @param {string} script
 * @param {string[]} args
 * @returns {import('./run-commands.mjs').Command}
 */
function npmRun(part, script, ...args) {
  return { part, words: ['npm', 'run', '--silent', script, '--', ...args] }
}

/**
 * Returns the name of the row with the longest path that matches the file.
 * @param {Record<string, readonly string[]>} table
 * @param {string} file
 * @returns {string}
 */
function rowOf(table, file) {
  const matches = Object.entries(table).flatMap(([name, paths]) =>
    paths.filter((path) => file.startsWith(path)).map((path) => ({ name, length: path.length })),
  )
  return matches.sort((a, b) => b.length - a.length)[0].name
}
