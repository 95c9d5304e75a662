// @ts-check
import { pinnedProgram } from './conda-forge.mjs'

/** @returns {Promise<string>} the path of actionlint, with which tests check the GitHub workflows */
export function ensureActionlint() {
  return pinnedProgram('actionlint', '1.7.12')
}
