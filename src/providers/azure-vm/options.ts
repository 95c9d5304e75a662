import type { z } from 'zod'
import { azureOptions } from '../azure/options.js'

export const azureVmOptions = azureOptions

export type AzureVmOptions = z.output<typeof azureVmOptions>
