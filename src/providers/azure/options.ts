import { z } from 'zod'

/** The options of a spec that all Azure providers have. Endpoint, CA and identity are settings of the worker. */
export const azureOptions = z.strictObject({
  subscriptionId: z.guid('must be the id of a subscription').describe('id of the subscription'),
  resourceGroup: z.string().min(1).max(90).describe('resource group that contains the machines of the cluster'),
  tag: z
    .string()
    .regex(/^[^=]+=.*$/, 'must be name=value')
    .optional()
    .describe('noderoll uses only the VMs or scale sets with this tag. Default: all in the resource group'),
  allowTempDiskChange: z
    .boolean()
    .default(false)
    .describe(
      'try to add or remove the local temp disk of a Windows VM, which Azure does not support. Linux needs no setting',
    ),
})

export type AzureOptions = z.output<typeof azureOptions>
