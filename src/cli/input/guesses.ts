import { DEFAULT_SPEC } from '../output/known-spec.ts'

/** Commands and options that people know from other tools, and what to do instead. NODES stands for the typed names. */
const GUESSES: Readonly<Record<string, string>> = {
  'apply roll rollout deploy': 'to roll out the spec, run: noderoll run',
  'reboot restart': 'to reboot nodes, run: noderoll run --reboot NODES',
  'replace recycle': 'to replace instances of a scale set, run: noderoll run --replace NODES',
  'patch update --patch': 'to install the updates of the operating system, run: noderoll run --task patch NODES',
  'upgrade --upgrade': 'to upgrade a kubeadm cluster, run: noderoll run --task kubeadm --kubernetes-version X.Y.Z',
  'resize --size --offering': `change the offering of a pool in ${DEFAULT_SPEC}, then run: noderoll run`,
  'reimage image --image': `set the imageVersion of a pool in ${DEFAULT_SPEC}, then run: noderoll run`,
  'rollback revert --rollback': 'to go back to the settings before the last change, run: noderoll undo',
  'diff preview --dry-run --check': 'to see what a rollout would do, run: noderoll plan',
  lint: 'to check the spec, run: noderoll validate',
  'stop abort': 'to stop a rollout safely, run: noderoll cancel',
  'continue retry': 'after a pause, use the command resume. After a failure or a crash, run: noderoll run',
  'get show describe': 'to see the state of the cluster, run: noderoll status',
  'logs history': 'to see what a rollout did, run: noderoll report',
  'unlock force-unlock': 'to clean up after a terminated rollout, run: noderoll release',
  cordon: 'use kubectl. To cordon and empty a node, run: noderoll drain NODE',
  'move migrate': 'to move pods to a new pool, run: noderoll drain -l pool=old --to pool=new',
  '--disable-eviction': 'noderoll keeps every PodDisruptionBudget. If one blocks a drain, it names the ways past it',
  '--delete-local-data': 'kubectl has renamed it, too; write --delete-emptydir-data',
  '--chunk-size': 'noderoll always reads long lists in pages; remove it',
  version: 'to see the version, run: noderoll --version',
  '-n': 'noderoll works on all namespaces. To see only one in the check, run: noderoll check --only-namespace NAME',
  '--auto-approve': 'to roll without a question, run: noderoll run --yes',
  '--parallel --concurrency --serial --batch-size': 'to roll several nodes at a time, write --max-unavailable COUNT',
  '--context --kubeconfig': 'write it into the section kubernetes of the spec',
  '--as --as-group --as-uid --as-user-extra': 'write it into the user of the kubeconfig',
  '-s --server --cluster --user --token --username --password --client-certificate --client-key':
    'write it into a context of the kubeconfig, and choose that context',
  '--certificate-authority --insecure-skip-tls-verify --tls-server-name': 'write it into the cluster of the kubeconfig',
  '-v --v --vmodule --log-flush-frequency --profile --profile-output': 'to see more, write --verbose',
  '--request-timeout --cache-dir --disable-compression --match-server-version --warnings-as-errors --kuberc':
    'noderoll does not need this option of kubectl; remove it',
}

/** Returns the right way for a command or an option that does not exist. `words` are the words after the command. */
export function insteadOf(guess: string, words: readonly string[]): string | undefined {
  const [name = ''] = guess.split(/=|(?<=^-v)\d/)
  const [, advice] = Object.entries(GUESSES).find(([names]) => names.split(' ').includes(name)) ?? []
  // Options and files must not become names of nodes.
  const areNames = words.length > 0 && words.every((word) => /^(?!.*\.(ya?ml|json)$)[a-z\d][-a-z\d.]*$/.test(word))
  return advice?.replace(' NODES', areNames ? ` --node ${words.join(',')}` : '')
}

const OF_KUBECTL = /^--(context|kubeconfig|as|as-group)(=|$)/
const WITHOUT_VALUE = /^(--local|--help|--version|-h|-V|-o.+|--.*=.*)$/

/** kubectl takes its options before the command, too. Moves them behind it. */
export function withCommandFirst(argv: readonly string[]): string[] {
  const [before, moved, rest] = [argv.slice(0, 2), [] as string[], argv.slice(2)]
  while (rest[0]?.startsWith('-')) {
    const words = OF_KUBECTL.test(rest[0]) ? moved : before
    words.push(...rest.splice(0, WITHOUT_VALUE.test(rest[0]) ? 1 : 2))
  }
  return [...before, ...rest.slice(0, 1), ...moved, ...rest.slice(1)]
}
