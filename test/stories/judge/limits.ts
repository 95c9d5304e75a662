export function causeOfBrokenLimit(..._: unknown[]): string | undefined {
  return undefined
}
export function causeOfFalseDone(..._: unknown[]): string | undefined {
  return undefined
}
export function causeOfStop(..._: unknown[]): string | undefined {
  return undefined
}
export function causeOfOutage(..._: unknown[]): string | undefined {
  return undefined
}
