import '../../test/stories/virtual/clock.ts'
import { parentPort } from 'node:worker_threads'
import { recountOnlyOwnBudgets } from './own-budgets.ts'
import { playRound } from './play-round.ts'
import type { Round } from './round.ts'

recountOnlyOwnBudgets()
parentPort?.on('message', async (round: Round) => parentPort?.postMessage(await playRound(round)))
