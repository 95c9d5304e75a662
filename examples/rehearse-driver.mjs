#!/usr/bin/env node
// Rehearses a driver on a spare VM (docs/reference/drivers.md). It calls the driver with noderoll's own code, so run it in place.
import { existsSync } from 'node:fs'

const source = new URL('../src/local/rehearsal/main.ts', import.meta.url)
const built = new URL('../dist/local/rehearsal/main.js', import.meta.url)

const isClone = existsSync(source)
if (isClone) {
  const { ensureInstalled } = await import('../scripts/install.mjs')
  ensureInstalled()
  await import('tsx')
}
await import((isClone ? source : built).href)
