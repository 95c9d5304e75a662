import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import { type Command, Option } from 'commander'
import { NoderollError } from '../client/noderoll-error.ts'
import { BUILT_IN_NAMES } from '../core/program/built-in-drivers.ts'
import type { SurveyOptions } from '../local/init/survey.ts'
import type { GlobalOptions } from './input/options.ts'
import { initText } from './output/init-text.ts'
import { DEFAULT_SPEC } from './output/known-spec.ts'

interface InitOptions extends GlobalOptions, SurveyOptions {
  readonly file: string
  readonly force?: true
}

const OTHER_PLATFORMS = ['ssh', 'libvirt', 'proxmox', 'program']

export function addInit(program: Command): void {
  program
    .command('init')
    .description('Write a first spec from the cluster as it is today')
    .option('-f, --file <path>', `Write this file (default: ${DEFAULT_SPEC}; - for stdout)`, DEFAULT_SPEC)
    .option('--force', 'Replace the file if it exists')
    .option('--context <name>', 'Read this context instead of the current one')
    .option('--kubeconfig <path>', 'Read this kubeconfig (KUBECONFIG)')
    .option('--ssh', 'Use the provider ssh, even for nodes in a cloud')
    .addOption(
      new Option('--libvirt <uri...>', 'Find the VMs on these hypervisors, such as qemu:///system').conflicts('ssh'),
    )
    .addOption(
      new Option('--proxmox <url...>', 'Find the VMs on Proxmox, such as https://pve1:8006').conflicts([
        'ssh',
        'libvirt',
        'program',
      ]),
    )
    .addOption(new Option('--vsphere [url]', 'Find the VMs on vSphere (default: GOVC_URL)').conflicts(OTHER_PLATFORMS))
    .addOption(new Option('--hetzner', 'Find the servers on Hetzner Cloud').conflicts([...OTHER_PLATFORMS, 'vsphere']))
    .addOption(new Option('--program <driver>', `Use ${BUILT_IN_NAMES}, or a path`).conflicts(['ssh', 'libvirt']))
    .option('--target <target...>', 'Pass these targets to the driver')
    .action((_, command: Command) => init(command.optsWithGlobals<InitOptions>()))
}

async function init({ file, force, kubeconfig, ...options }: InitOptions): Promise<void> {
  if (file !== '-' && !force && existsSync(file)) {
    throw new NoderollError('usage', `${file} already exists; choose another name with --file, or add --force`)
  }
  const [{ surveyCluster }, { specText }, { dueWarnings }, { createOutput }] = await Promise.all([
    import('../local/init/survey.ts'),
    import('../local/init/spec-text.ts'),
    import('../local/init/due-machines.ts'),
    import('./output/output.ts'),
  ])
  const output = createOutput(options.output)
  const survey = await surveyCluster({ ...options, kubeconfig: kubeconfig && resolve(kubeconfig) })
  const { cluster, machines, lacksSettings } = survey
  const text = specText(survey)
  const warnings = [...survey.warnings, ...dueWarnings(survey, text)]
  for (const warning of warnings) output.note(`noderoll: ${warning}`)
  if (file === '-') return void process.stdout.write(text)
  await writeFile(file, text, { flag: force ? 'w' : 'wx' }).catch((cause: NodeJS.ErrnoException) => {
    throw new NoderollError('usage', `could not write ${file} (${cause.code}); choose another path with --file`, {
      cause,
    })
  })
  const pools = survey.pools.filter(({ isSuggestion }) => !isSuggestion).map(({ name }) => name)
  output.answer({ file, cluster, provider: machines.provider, pools, warnings }, (written) =>
    initText({ ...written, lacksSettings }),
  )
}
