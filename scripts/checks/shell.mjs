// @ts-check
import { spawnSync } from 'node:child_process'
import { ROOT } from '../install.mjs'
import { ensureShellCheck } from '../programs/shellcheck.mjs'

/** These files are older than the check. Remove a file from this list when you rewrite it. */
const UNCHECKED = [
  /^recipes\/kubeadm\/(apply|check|prepare|(apt|common|control-plane|dnf|etcd)\.sh)$/,
  /^recipes\/patch\/(apt|common|dnf)\.sh$/,
  /^simulation\/hosts\/(cgroups|host|isolate)\.sh$/,
  /^test\/fixtures\//,
]

export const name = 'shell files'

/**
 * @param {import('./files.mjs').ProjectFile[]} files
 * @returns {Promise<string[]>}
 */
export async function problems(files) {
  const paths = files
    .filter(({ path, text }) => path.endsWith('.sh') || /^#!.*\b(ba|da)?sh\b/.test(text))
    .map(({ path }) => path)
    .filter((path) => !UNCHECKED.some((pattern) => pattern.test(path)))
  const args = ['--format=gcc', '--external-sources', '--source-path=SCRIPTDIR', '--', ...paths]
  const { status, stdout, stderr, error } = spawnSync(await ensureShellCheck(), args, { cwd: ROOT, encoding: 'utf8' })
  return status === 0 ? [] : [error?.message ?? (`${stdout}${stderr}`.trim() || `shellcheck ended with ${status}`)]
}
