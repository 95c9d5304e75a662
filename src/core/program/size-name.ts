export interface ExactSize {
  readonly cpu: number
  readonly memoryMiB: number
}

const SIZE = /^(\d{1,4})v?cpus?-(\d{1,9}(?:\.\d+)?)([mgt])ib?$/i

/** Reads an offering such as `4cpu-8gib`. Returns null for any other name. */
export function sizeInName(offering: string): ExactSize | null {
  const [, cpus, amount, unit = ''] = SIZE.exec(offering) ?? []
  const cpu = Number(cpus)
  const memoryMiB = Number(amount) * 1024 ** 'mgt'.indexOf(unit.toLowerCase())
  return cpu > 0 && memoryMiB > 0 && Number.isInteger(memoryMiB) ? { cpu, memoryMiB } : null
}

export function nameOfSize({ cpu, memoryMiB }: ExactSize): string {
  return `${cpu}cpu-${memoryMiB % 1024 === 0 ? `${memoryMiB / 1024}gib` : `${memoryMiB}mib`}`
}

/** Gives equal sizes one name, because plans, stored settings and undo compare offerings as text. */
export function inUsualSpelling(offering: string): string {
  const size = sizeInName(offering)
  return size === null ? offering : nameOfSize(size)
}
