// @ts-check
import { pinnedProgram } from './conda-forge.mjs'

/** @returns {Promise<string>} the path of ShellCheck, for `npm run check` */
export function ensureShellCheck() {
  return pinnedProgram('shellcheck', '0.10.0')
}
