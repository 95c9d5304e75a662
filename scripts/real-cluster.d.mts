import type { Upgrade } from './cluster-programs.mjs'

export const CANNOT_RUN: number
export function runIsolated(
  nodeArguments: readonly string[],
  upgrades: readonly Upgrade[],
  installMore?: () => Promise<void>,
): Promise<number>
