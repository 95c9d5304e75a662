import '../../test/stories/virtual/clock.js'
import { parentPort } from 'node:worker_threads'
import { recountOnlyOwnBudgets } from './own-budgets.js'
import { playRound } from './play-round.js'
import type { Round } from './round.js'

recountOnlyOwnBudgets()
parentPort?.on('message', async (round: Round) => parentPort?.postMessage(await playRound(round)))
