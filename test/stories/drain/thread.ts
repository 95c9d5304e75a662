import '../virtual/clock.ts'
import { parentPort } from 'node:worker_threads'
import { playDrains } from './play.ts'
import type { DrainStory } from './story.ts'

parentPort?.on('message', async (story: DrainStory) => parentPort?.postMessage(await playDrains(story)))
