import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { bundleWorkflowCode, DefaultLogger, type WorkerOptions, type WorkflowBundle } from '@temporalio/worker'

/** Workflow code that the build has bundled. With this file, a worker starts faster and needs no writable disk. */
const BUILT = fileURLToPath(new URL('../workflow-bundle.js', import.meta.url))

/** Returns the workflow code of this version. Bundles the code now if the build has not done so. */
export async function ownBundle(): Promise<NonNullable<WorkerOptions['workflowBundle']>> {
  return existsSync(BUILT) ? { codePath: BUILT } : await bundleWorkflows()
}

function bundleWorkflows(): Promise<WorkflowBundle> {
  // The workflow files have the same extension as this file: `.ts` from source, `.js` after the build.
  const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js'
  return bundleWorkflowCode({
    workflowsPath: fileURLToPath(new URL(`../workflows/index.${extension}`, import.meta.url)),
    payloadConverterPath: fileURLToPath(new URL(`../api/payloads.${extension}`, import.meta.url)),
    // Log only errors. Otherwise, the bundler writes the name of every bundled file to the worker's log.
    logger: new DefaultLogger('ERROR'),
  })
}

/** Writes the workflow code to a file. A worker can load this file with `NODEROLL_WORKFLOW_BUNDLE`. */
export async function writeBundle(path: string): Promise<void> {
  await writeFile(path, existsSync(BUILT) ? await readFile(BUILT) : (await bundleWorkflows()).code)
}
