// Stands in for node:crypto and node:timers/promises.

export { sleep as setTimeout } from './clock.ts'

export const { createHash, getHashes, X509Certificate } = process.getBuiltinModule('node:crypto')

export function randomInt(below: number): number {
  return Math.floor(Math.random() * below)
}

export function randomUUID(): string {
  const digits = (): string =>
    randomInt(2 ** 32)
      .toString(16)
      .padStart(8, '0')
  return `${digits()}-0000-4000-8000-0000${digits()}`
}
