import { mkdtempSync, rmSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { bundleWorkflowCode, DefaultLogger } from '@temporalio/worker'

export interface BundleAccess {
  readonly codePath: string
}

let bundled: Promise<{ code: string }> | undefined

/** Bundles the workflows once in each process, because that takes several seconds. */
export async function workflowCode(): Promise<string> {
  bundled ??= bundleWorkflowCode({
    workflowsPath: fileURLToPath(new URL('../../../src/workflows/index.ts', import.meta.url)),
    payloadConverterPath: fileURLToPath(new URL('../../../src/api/payloads.ts', import.meta.url)),
    logger: new DefaultLogger('ERROR'),
  })
  return (await bundled).code
}

/** Writes the bundled workflow code to a file. The file is deleted when this process ends. */
export async function makeBundle(): Promise<BundleAccess> {
  const code = await workflowCode()
  const folder = mkdtempSync(join(tmpdir(), 'noderoll-bundle-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  const codePath = join(folder, 'workflows.js')
  await writeFile(codePath, code)
  return { codePath }
}
