import { type Command, InvalidArgumentError } from 'commander'
import { BUILT_IN_NAMES } from '../../core/program/built-in-drivers.ts'
import { inUsualSpelling } from '../../core/program/size-name.ts'
import type { RehearsalOptions } from './rehearse.ts'

export function asRehearsal(command: Command): Command {
  return command
    .description('Test a driver: resize a spare VM, and restore its size')
    .argument('<driver>', `Test ${BUILT_IN_NAMES}, or the driver at this path`)
    .requiredOption('--id <id>', 'Use the running spare VM with this id')
    .requiredOption('--offering <size>', 'Try this size, such as 4cpu-8gib', inUsualSpelling)
    .option('--target <target...>', 'Pass these targets, as machines.targets does')
    .option('--root-disk-gib <size>', 'Also grow the root disk, which cannot be undone', wholeNumber)
    .option('--hot-plug', 'Allow that the platform resizes running VMs')
    .option('--timeout <seconds>', 'Limit the resize, and again the restore (default: 900)', wholeNumber, 900)
    .option('--yes', 'Do not ask')
    .action(async (program: string, options: RehearsalOptions) => {
      const { rehearse } = await import('./rehearse.ts')
      process.exitCode = (await rehearse(program, options)) ? 0 : 1
    })
}

function wholeNumber(text: string): number {
  if (!/^[1-9]\d{0,5}$/.test(text)) throw new InvalidArgumentError('Write a whole number from 1 to 999999.')
  return Number(text)
}
