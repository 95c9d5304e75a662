// @ts-check
import { spawnSync } from 'node:child_process'
import { ROOT } from './install.mjs'

/**
 * @param {string[]} args
 * @returns {string | null} the output, or null if git fails
 */
export function git(...args) {
  const { status, stdout } = spawnSync('git', args, { cwd: ROOT, encoding: 'utf8' })
  return status === 0 ? stdout.trim() : null
}
