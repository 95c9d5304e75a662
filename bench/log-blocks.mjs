// Runs inside a worker. Logs each time of more than 50 ms in which its timers could not fire.
import { isMainThread } from 'node:worker_threads'

/**
 * Other programs hardly change CPU time.
 * @returns {number}
 */
function cpuSeconds() {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1e6
}

if (isMainThread) {
  let last = cpuSeconds()
  setInterval(() => {
    const seconds = cpuSeconds() - last
    last += seconds
    if (seconds > 0.05) console.error(`blocked for ${seconds} s`)
  }, 40).unref()
}
