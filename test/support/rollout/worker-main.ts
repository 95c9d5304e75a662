import module from 'node:module'
import { DefaultLogger, NativeConnection, Runtime } from '@temporalio/worker'
import { createWorker } from '../../../src/worker/create-worker.ts'
import { TEST_ACCESS } from './access.ts'
import { killAt } from './kill-point.ts'

// The main program of a worker in its own process, which a test can kill, pause and restart.
const {
  ADDRESS = '',
  NAMESPACE = '',
  TASK_QUEUE = '',
  BUNDLE = '',
  KNOWN_AS = '',
  KILL_POINT,
  PLACE,
  ACCESS,
} = process.env
Runtime.install({ logger: new DefaultLogger('ERROR'), telemetryOptions: { logging: { forward: {} } } })
const connection = await NativeConnection.connect({ address: ADDRESS })
const worker = await createWorker({
  connection,
  namespace: NAMESPACE,
  taskQueue: TASK_QUEUE,
  address: KNOWN_AS,
  access: ACCESS === undefined ? TEST_ACCESS : JSON.parse(ACCESS),
  place: PLACE === undefined ? null : JSON.parse(PLACE),
  workflowBundle: { codePath: BUNDLE },
  notices: JSON.parse(process.env.NOTICES ?? '[]'),
  shutdownGraceSeconds: 1,
  more: {
    // Run workflows in the main thread, because starting another thread is slow.
    debugMode: true,
    ...(KILL_POINT === undefined ? {} : { interceptors: { activity: [killAt(JSON.parse(KILL_POINT))] } }),
  },
})
const running = worker.run()
// Tells the test that the worker is ready.
process.send?.(worker.options.identity)
// Cache the compiled code for the next workers. Node.js does this only at a normal exit, but tests kill this process.
;(module as { flushCompileCache?: () => void }).flushCompileCache?.()
await running
process.disconnect?.()
