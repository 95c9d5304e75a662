// @temporalio/testing lags behind the SDK, and installs its own copy of it. Two copies cannot load in one process.
import { createRequire, registerHooks } from 'node:module'
import { pathToFileURL } from 'node:url'

const require = createRequire(import.meta.url)
let isRegistered = false

/** Lets @temporalio/testing use the SDK that noderoll itself uses. */
export function useOneSdk(): void {
  if (isRegistered) return
  isRegistered = true
  registerHooks({
    resolve: (name, context, next) =>
      name.startsWith('@temporalio/') && context.parentURL?.includes('/@temporalio/testing/')
        ? { url: pathToFileURL(require.resolve(name)).href, shortCircuit: true }
        : next(name, context),
  })
}
