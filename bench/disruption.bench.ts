import { inOwnNetwork } from './disruption/own-network.ts'
import { installPrograms, measureDisruption } from './disruption.ts'

await inOwnNetwork(installPrograms, measureDisruption)
