// `npm run demo` works on a fresh checkout: it installs the npm packages, starts all servers and runs a rollout.
import { spawn } from 'node:child_process'
import { parseArgs } from 'node:util'
import { ensureInstalled, ROOT } from './install.mjs'

const args = process.argv.slice(2)
// The demo checks its other options itself, but it can start only after the downloads.
const { provider, help } = parseArgs({ args, options: { provider: { type: 'string' } }, strict: false }).values
const isLinux = process.platform === 'linux'
if (provider === 'ssh' && !help && !(isLinux && process.getuid?.() === 0)) {
  console.error('This demo needs root on Linux, because its hosts are Linux namespaces.')
  if (isLinux) console.error(`Run it as root:  sudo env "PATH=$PATH" npm run demo -- ${args.join(' ')}`)
  console.error('The resize needs no root:  npm run demo')
  process.exit(2)
}

ensureInstalled()

// This file starts before the npm packages are installed, so the demo needs its own process.
const child = spawn(process.execPath, ['demo/main.ts', ...args], {
  cwd: ROOT,
  stdio: 'inherit',
})
process.on('SIGINT', () => undefined)
process.on('SIGTERM', () => child.kill('SIGTERM'))
child.on('error', (error) => {
  console.error(`The demo could not be started: ${error.message}`)
  process.exitCode = 1
})
child.on('close', (code) => {
  process.exitCode = code ?? 1
})
