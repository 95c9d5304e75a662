import { type Context, Script } from 'node:vm'
import { DefaultLogger, Runtime } from '@temporalio/worker'
import { globalHandlers } from '@temporalio/worker/lib/workflow/vm-shared'

// Log only errors of the Temporal SDK. This also affects later test files that run in the same process.
Runtime.install({ logger: new DefaultLogger('ERROR'), telemetryOptions: { logging: { forward: {} } } })

// Turn off the stack traces that the SDK records for `__stack_trace` queries. They used 18 % of the CPU time of a
// rollout test.
Object.assign(globalHandlers, { setPromiseHook: () => undefined })

// Run workflow code without a time limit. To enforce a limit, Node.js would start a thread for each call.
const { runInContext } = Script.prototype
Script.prototype.runInContext = function (this: Script, context: Context) {
  return runInContext.call(this, context)
}
