import { z } from 'zod'
import { BUILT_IN_DRIVERS, BUILT_IN_NAMES, isBuiltIn, PROXMOX } from '../../core/program/built-in-drivers.ts'
import { LIBVIRT, LOCAL_LIBVIRT } from '../../core/program/libvirt-uri.ts'

export const programOptions = z
  .strictObject({
    program: z
      .string()
      .refine((text) => isBuiltIn(text) || text.includes('/'), `must be ${BUILT_IN_NAMES}, or a path such as ./driver`)
      .refine((text) => !text.endsWith('examples/proxmox/driver.mjs'), `no longer exists; write program: ${PROXMOX}`)
      .describe(`the driver: ${BUILT_IN_NAMES}, or the path of an executable on the worker`),
    targets: z
      .array(z.string().min(1))
      .optional()
      .describe(
        `where the driver finds the machines. For ${LIBVIRT}: all hypervisors, such as ${LOCAL_LIBVIRT} or qemu+ssh://ops@kvm-1/system. For ${PROXMOX}: hosts of one cluster, such as ${BUILT_IN_DRIVERS.proxmox.exampleTarget}. The other built-in drivers take the address from the worker's variables, and refuse any other`,
      ),
  })
  .superRefine(({ program, targets = [] }, context) => {
    if (!isBuiltIn(program)) return
    const { defaultTarget, exampleTarget, targetRule, isTarget } = BUILT_IN_DRIVERS[program]
    const refuse = (message: string, ...place: number[]): void =>
      context.addIssue({ code: 'custom', message, path: ['targets', ...place] })
    if (targets.length === 0 && !defaultTarget) refuse(`must list the hypervisors, such as [${exampleTarget}]`)
    for (const [index, target] of targets.entries()) if (!isTarget(target)) refuse(targetRule, index)
  })

export type ProgramOptions = z.output<typeof programOptions>
