import { readFile } from 'node:fs/promises'
import { describe, expect, it } from 'vitest'
import { workflowBundle } from '../../support/temporal/bundle.ts'

/** The folders that workflow code may import from. Other code may not work in Temporal's workflow sandbox. */
const FOLDERS = ['src/api', 'src/core', 'src/workflows']
const PACKAGES = ['@temporalio/common', '@temporalio/workflow', '@temporalio/worker', 'long', 'ms', 'nexus-rpc']

describe('the workflow bundle', () => {
  it('contains only code from the allowed folders and packages', async () => {
    const code = await readFile((await workflowBundle()).codePath, 'utf8')
    const modules = [...code.matchAll(/^\/\*\*\*\/ "([^"]+)":?/gm)].map((match) => match[1] ?? '')
    const folders = new Set<string>()
    const packages = new Set<string>()
    for (const path of modules) {
      const inPackage = /node_modules\/((?:@[^/]+\/)?[^/]+)\//.exec(path)?.[1]
      const inSource = /^\.?\/?(src\/[^/]+)\//.exec(path)?.[1]
      if (inPackage !== undefined) packages.add(inPackage)
      else if (inSource !== undefined) folders.add(inSource)
    }

    expect([...folders].sort()).toEqual(FOLDERS)
    expect([...packages].filter((name) => !PACKAGES.includes(name))).toEqual([])
    expect(packages).toContain('@temporalio/workflow')
  })
})
