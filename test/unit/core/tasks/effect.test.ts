import { expect, it } from 'vitest'
import { forOnePayload, MOST_EARLIER_HOSTS, packagesBetween } from '../../../../src/core/tasks/effect.ts'
import { effectIn } from '../../../../src/providers/ssh/tasks/effect.ts'

const KERNELS = '-boot a\n-kernel 6.1\n+boot b\n+kernel 6.2\n'
const linesOf = (count: number, version: string): string[] =>
  Array.from({ length: count }, (_, index) => `libexample-common-${index} 1:2.36.1-9+deb12u${version}`)

it('tells updated, new and removed packages apart', () => {
  expect(packagesBetween(['old 1', 'kernel 1', 'kernel 2'], ['new 1 (unpacked)', 'kernel 4']).packages).toEqual([
    { name: 'kernel', from: '1, 2', to: '4' },
    { name: 'new', from: null, to: '1 (unpacked)' },
    { name: 'old', from: '1', to: null },
  ])
})

it('does not take a list that has failed for the removal of all packages', () => {
  expect(effectIn(`${KERNELS}-listed\n-package a 1\n`)).toEqual({ kernel: { from: '6.1', to: '6.2' }, rebooted: true })
  expect(effectIn(`${KERNELS}-listed\n+listed\n`).packages).toEqual([])
  expect(effectIn('')).toEqual({})
})

it('counts the packages that do not fit into the payload of a host', () => {
  const { packages = [], unlistedPackages = 0 } = packagesBetween(linesOf(3_000, '1'), linesOf(3_000, '2'))

  expect(packages.length + unlistedPackages).toBe(3_000)
  expect(JSON.stringify(packages).length).toBeLessThan(65_536)
})

it.each([
  [5, 1_000],
  [1_000, 7],
])('1,000 finished hosts with %i different lists of 300 packages fit into one payload', (lists, listed) => {
  const { packages = [] } = packagesBetween(linesOf(299, '1'), linesOf(299, '2'))
  const at = '2027-03-03T22:00:00.000Z'
  const hosts = Array.from({ length: MOST_EARLIER_HOSTS }, (_, index) => ({
    name: `worker-${index}.prod.example.com`,
    pool: 'worker',
    kernel: { from: '6.1.0-25-cloud-amd64', to: '6.1.0-26-cloud-amd64' },
    rebooted: true,
    outOfService: [{ start: at, end: at }],
    packages: [...packages, { name: 'own', from: null, to: String(index % lists) }],
  }))

  const groups = forOnePayload(hosts)

  expect(JSON.stringify(groups).length).toBeLessThan(512 * 1024)
  expect(groups.flatMap((group) => (group.packages?.length === 300 ? group.hosts : []))).toHaveLength(listed)
  expect(groups.filter((group) => group.unlistedPackages === 300)).toHaveLength(1_000 - listed)
})
