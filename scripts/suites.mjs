// Defines which command runs which tests. This file uses only built-in Node.js modules, because it is loaded before
// the npm packages are installed.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from './install.mjs'

/**
 * Each suite also runs the suites above it. The longest path that matches a test file decides. So a new file runs in
 * CI, unless this table names the file or its folder.
 */
export const SUITES = {
  // `npm run test:unit`
  unit: ['test/unit/'],
  // `npm test`: the main job with each provider that needs no root, the main path of the CLI, and cheap tests.
  test: [
    'test/rollout/change/success.test.ts',
    'test/rollout/change/azure-vm.test.ts',
    'test/rollout/change/cloudstack.test.ts',
    'test/rollout/replace/surge.test.ts',
    'test/rollout/replace/in-place.test.ts',
    'test/rollout/jobs/reboot.test.ts',
    'test/rollout/jobs/undo.test.ts',
    'test/rollout/drain/drain.test.ts',
    'test/rollout/release/cancel.test.ts',
    'test/rollout/steering/stages.test.ts',
    'test/rollout/open-change/workloads.test.ts',
    'test/cli/change-text.test.ts',
    'test/cli/commands.test.ts',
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
  // `.ci/run`
  ci: ['test/', 'test/cluster/upgrade.test.ts'],
  // `npm run test:release`: tests that need much CPU time, and seldom find a fault that the other tests miss.
  release: [
    // Tests of the simulations, and of the test tools that need a real control plane or hosts.
    'test/simulation/',
    'test/real/cloudstack/',
    'test/real/control-plane.test.ts',
    'test/real/hosts.test.ts',
    'test/real/kubectl/proxy.test.ts',
    'test/real/kubectl/tables.test.ts',
    'test/real/microsoft.test.ts',
    // More kill points and variants. CI kills workers with the strategies `restart` and `replace`, and during a notice.
    'test/faults/chaos/',
    'test/faults/cli/outage.test.ts',
    'test/faults/cli/unreachable.test.ts',
    'test/faults/rollout/cloudstack-crash.test.ts',
    'test/faults/rollout/scale-set-crash-in-place.test.ts',
    'test/faults/rollout/scale-set-crash-no-surge.test.ts',
    'test/faults/random/reimage.test.ts',
    'test/faults/random/replace-without-surge.test.ts',
    'test/real/ssh/crash.test.ts',
    'test/real/ssh/kubeadm-programs.test.ts',
    'test/real/ssh/one-control-node.test.ts',
    'test/real/ssh/random.test.ts',
    'test/real/ssh/task-example.test.ts',
    // Slow variants on hosts. CI runs bad nodes, chains and the plans of releases with the other providers, and the
    // programs and the recipe of `patch` on hosts.
    'test/real/ssh/bad-nodes.test.ts',
    'test/real/ssh/chains.test.ts',
    'test/real/ssh/patch.test.ts',
    'test/real/ssh/plans.test.ts',
    // Long tables of the errors of one cloud, and of what others do to a scale set.
    'test/faults/rollout/azure-codes.test.ts',
    'test/faults/rollout/cloudstack-errors.test.ts',
    'test/faults/rollout/scale-set-disturbed.test.ts',
    // The demo's terminal with the providers that no recipe uses.
    'test/real/ssh/demo-release.test.ts',
    'test/recipes/demo-cloudstack.test.ts',
    // CI runs the same upgrades for the last release.
    'test/compatibility/older-releases.test.ts',
    'test/real/install/older-charts.test.ts',
    // Tests that first install or build a large program.
    'test/real/install/deploy.test.ts',
    'test/real/install/global.test.ts',
    'test/real/monitoring/report-page.test.ts',
    'test/real/oldest-kubernetes.test.ts',
    'test/real/ssh/ansible.test.ts',
    'test/real/web-ui/',
    // Each scenario needs a new cluster with real kubelets.
    'test/cluster/',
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
