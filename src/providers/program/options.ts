import { z } from 'zod'
import { LIBVIRT, LOCAL_LIBVIRT, parseLibvirtUri, URI_RULE } from '../../core/program/libvirt-uri.js'

export const programOptions = z
  .strictObject({
    program: z
      .string()
      .refine((text) => text === LIBVIRT || text.includes('/'), `must be ${LIBVIRT}, or a path such as ./driver`)
      .describe(`the driver: ${LIBVIRT}, or the path of an executable on the worker`),
    targets: z
      .array(z.string().min(1))
      .optional()
      .describe(
        `where the driver finds the machines. For ${LIBVIRT}: all hypervisors, such as ${LOCAL_LIBVIRT} or qemu+ssh://ops@kvm-1/system`,
      ),
  })
  .superRefine(({ program, targets = [] }, context) => {
    if (program !== LIBVIRT) return
    const refuse = (message: string, ...place: number[]): void =>
      context.addIssue({ code: 'custom', message, path: ['targets', ...place] })
    if (targets.length === 0) refuse(`must list the hypervisors, such as [${LOCAL_LIBVIRT}]`)
    for (const [index, target] of targets.entries()) if (parseLibvirtUri(target) === null) refuse(URI_RULE, index)
  })

export type ProgramOptions = z.output<typeof programOptions>
