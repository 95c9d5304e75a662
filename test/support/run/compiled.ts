import { join } from 'node:path'
import type { CompiledAccess } from './compile.ts'
import { fromTestBed } from './test-bed.ts'

let folder: Promise<string> | undefined

/**
 * Returns the environment variable that makes Node.js cache compiled code. This saves a quarter of the CPU time of a
 * program's start.
 */
export async function compileCache(): Promise<{ readonly NODE_COMPILE_CACHE: string }> {
  folder ??= compiledFolder()
  return { NODE_COMPILE_CACHE: join(await folder, 'compile-cache') }
}

/** Returns the path of the compiled program for this TypeScript file. */
export async function compiled(
  source: 'src/cli/main.ts' | 'src/drivers/libvirt/main.ts' | 'test/support/rollout/worker-main.ts',
): Promise<string> {
  folder ??= compiledFolder()
  return join(await folder, source.replace(/\.ts$/, '.js'))
}

async function compiledFolder(): Promise<string> {
  const access = await fromTestBed<CompiledAccess>('compiled')
  if (access === null) throw new Error('This test starts a program, but NODEROLL_TEST_PARTS=none disables them')
  return access.folder
}
