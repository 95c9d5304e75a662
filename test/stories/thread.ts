import './virtual/clock.ts'
import { parentPort } from 'node:worker_threads'
import { play } from './play.ts'
import type { Story } from './story.ts'

// An error ends this thread, and the player reports it.
parentPort?.on('message', async (story: Story) => parentPort?.postMessage(await play(story)))
