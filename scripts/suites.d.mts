import type { Command } from './run-commands.mjs'

export const SUITES: Readonly<Record<'unit' | 'test' | 'ci' | 'release', readonly string[]>>
export const ON_BOTH: readonly string[]
export const DEMOS: readonly string[]
export function testFiles(): string[]
export function benchmarks(): string[]
export function filesOf(suite: keyof typeof SUITES, files: readonly string[]): string[]
export function commandsOf(suite: 'ci' | 'release', files: readonly string[]): Command[]
