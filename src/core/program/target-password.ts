import type { Problem } from '../model/problem.ts'

/** A port or an IPv6 address can also stand before an `@` in the path. */
const PASSWORD = /(:\/\/[^/:[]*:)(?!\d+[/?])\S{1,1000}@/

export function withoutPassword(target: string): string {
  return target.replace(PASSWORD, '$1PASSWORD@')
}

export function passwordProblems(targets: unknown): Problem[] {
  if (!Array.isArray(targets) || !targets.some((target) => PASSWORD.test(String(target)))) return []
  const fix = 'remove it, and let the driver read it from a variable such as NODEROLL_PROGRAM_PASSWORD'
  return [{ where: 'machines.targets', what: "contains a password, which Temporal's history would keep", fix }]
}
