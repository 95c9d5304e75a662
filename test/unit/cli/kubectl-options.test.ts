import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { kubectlOptions } from '../../../src/cli/input/kubectl-options.ts'
import { KnownSpec } from '../../../src/cli/output/known-spec.ts'

it.each([
  [{ context: 'test' }, 'kubectl logs db-0'],
  [{ context: 'prod eu' }, "kubectl --context 'prod eu' logs db-0"],
  [{ kubeconfig: '/other', context: 'test' }, 'kubectl --kubeconfig /other --context test logs db-0'],
])('lets a printed command reach the cluster of %j', (kubernetes, command) => {
  const folder = mkdtempSync(join(tmpdir(), 'noderoll-context-'))
  writeFileSync(join(folder, 'config'), 'current-context: test\n')
  vi.stubEnv('KUBECONFIG', join(folder, 'config'))
  onTestFinished(() => void [vi.unstubAllEnvs(), rmSync(folder, { recursive: true })])
  const known = new KnownSpec()

  known.useKubectl(kubectlOptions({ kubernetes }))

  expect(known.completeCommands('as with kubectl drain:\n  kubectl logs db-0')).toBe(
    `as with kubectl drain:\n  ${command}`,
  )
})

it.each([
  [{ kubeconfig: '/etc/rancher/k3s/k3s.yaml' }, ['--kubeconfig', '/etc/rancher/k3s/k3s.yaml']],
  [{ context: 'test' }, ['--context', 'test']],
  [{ inCluster: true }, []],
])('names the cluster of %j for a user without a current context', (kubernetes, options) => {
  vi.stubEnv('KUBECONFIG', join(tmpdir(), 'noderoll-no-such-kubeconfig'))
  onTestFinished(() => void vi.unstubAllEnvs())

  expect(kubectlOptions({ kubernetes })).toEqual(options)
})

it('completes a command only once, although the live view prints it again', () => {
  const known = new KnownSpec()
  known.useKubectl(['--kubeconfig', '/other'])

  expect(known.completeCommands(known.completeCommands('  kubectl logs db-0'))).toBe(
    '  kubectl --kubeconfig /other logs db-0',
  )
})

it('does not name the cluster twice in the command for a login', () => {
  const advice = 'To log in, run: kubectl get nodes --context test'
  const known = new KnownSpec()

  known.useKubectl(['--context', 'test'])

  expect(known.completeCommands(advice)).toBe(advice)
})

it('a command beside a label also reaches the cluster', () => {
  const known = new KnownSpec()
  const way = 'To use again:    kubectl uncordon w-1'
  expect(known.completeCommands(way)).toBe(way)

  known.useKubectl(['--context', 'other'])

  expect(known.completeCommands(way)).toBe('To use again:\n  kubectl --context other uncordon w-1')
})
