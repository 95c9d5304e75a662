import { expect, it } from 'vitest'
import { LoginPace } from '../../../src/providers/ssh/login-pace.ts'

const HOST = { name: 'w-1', address: '10.0.0.1' }

/** Returns when the last client has logged in. The firewall has the rule of ufw: `--seconds 30 --hitcount 6`. */
function loggedInAtMs(sshdAtMs: number, earlierLogins: number, clients: number, pollMs: number): number {
  const pace = new LoginPace()
  const seen: number[] = Array(earlierLogins).fill(0)
  for (const time of seen) pace.count(HOST, time)
  const due: number[] = Array(clients).fill(0)
  let now = 0
  while (due.length > 0 && now < 600_000) {
    now = due.sort((a, b) => a - b).shift() ?? 0
    pace.count(HOST, now)
    seen.push(now)
    if (now < sshdAtMs || seen.filter((time) => now - time <= 30_000).length >= 6)
      due.push(now + Math.ceil(pace.pauseMsAfterFailure(HOST, now) / pollMs) * pollMs)
  }
  return now
}

it.each([
  ['one client', 0, 1],
  ['one client after five successful logins', 5, 1],
  ['two clients', 0, 2],
])('gets %s through "ufw limit", whenever sshd starts', (_name, earlierLogins, clients) => {
  for (const pollMs of [100, 1_000, 5_000])
    for (let sshdAtMs = 0; sshdAtMs < 120_000; sshdAtMs += 1_000)
      expect(loggedInAtMs(sshdAtMs, earlierLogins, clients, pollMs) - sshdAtMs).toBeLessThanOrEqual(45_000)
})

it('retries soon after a single failure, whatever happened earlier or on other hosts', () => {
  const pace = new LoginPace()
  for (let login = 0; login < 5; login++) {
    pace.count(HOST, 0)
    pace.count({ ...HOST, port: 2222 }, 31_000)
  }
  pace.count(HOST, 31_000)
  expect(pace.pauseMsAfterFailure(HOST, 31_000)).toBe(500)
})
