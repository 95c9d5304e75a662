import { z } from 'zod'
import { azureOptions } from '../azure/options.ts'

export const azureVmssOptions = azureOptions.extend({
  scaleSets: z
    .array(z.string().min(1))
    .min(1)
    .optional()
    .describe(
      'names of the scale sets of the cluster; default: all Uniform scale sets of the resource group, or all Flexible ones if it has no others',
    ),
  inPlace: z
    .enum(['update', 'reimage'])
    .optional()
    .describe(
      'change the existing instances instead of replacing them. `update` changes only their size. `reimage` also creates new OS disks. Default: replace them',
    ),
  externallyManaged: z
    .boolean()
    .default(false)
    .describe(
      'set this to true only if each MachinePool of Cluster API has the annotation cluster.x-k8s.io/replicas-managed-by. Because of this annotation, Cluster API does not change the number of machines',
    ),
})

export type AzureVmssOptions = z.output<typeof azureVmssOptions>
