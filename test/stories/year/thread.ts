import '../virtual/clock.ts'
import { parentPort } from 'node:worker_threads'
import { live } from './live.ts'
import type { Year } from './step.ts'

parentPort?.on('message', async (year: Year) => parentPort?.postMessage(await live(year)))
