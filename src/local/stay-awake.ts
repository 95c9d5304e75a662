import { spawn } from 'node:child_process'

/** Keeps an idle Mac awake until this process ends. During a sleep, a node would stay drained or off. */
export function stayAwake(): void {
  if (process.platform !== 'darwin') return
  // In its own process group, the program does not receive Ctrl-C. The nodes in progress still need time after it.
  spawn('caffeinate', ['-i', '-w', String(process.pid)], { detached: true, stdio: 'ignore' })
    // The rollout also works without it.
    .on('error', () => undefined)
    .unref()
}
