import './virtual/clock.js'
import { parentPort } from 'node:worker_threads'
import { play } from './play.js'
import type { Story } from './story.js'

// An error ends this thread, and the player reports it.
parentPort?.on('message', async (story: Story) => parentPort?.postMessage(await play(story)))
