import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { outputOf } from '../../support/archive/unpacked-archive.ts'
import { startHetzner } from '../../support/hetzner/hetzner-platform.ts'
import { startControlNodesOn } from '../../support/platforms/nodes-on-platform.ts'
import { commandsFor } from '../../support/rollout/run-commands.ts'

it('resizes a control node in real time, and prints its requests', { timeout: 900_000 }, async () => {
  const platform = await startHetzner()
  const { project, requests } = platform.hetzner
  // Hetzner's Ansible collection names 160 s as the average of a change.
  Object.assign(project.delays, { shutdownMs: 15_000, changeMs: 160_000 })
  const { kube, cluster } = await startControlNodesOn(platform)
  cluster.cloud.state.delays.bootMs = 20_000
  const commands = await commandsFor({}, { ...platform.env, KUBECONFIG: await kube.kubeconfigFile('admin') })
  outputOf(await commands.run(['init', '--force']))
  const spec = await readFile(join(commands.folder, 'rollout.yaml'), 'utf8')
  await commands.file('rollout.yaml', spec.replace('offering: cx23', 'offering: cx33'))
  requests.length = 0

  outputOf(await commands.run(['run', '--yes', '--node', 'c-2']))

  console.log(`${requests.join('\n')}\n${requests.length} requests`)
  expect(await platform.states()).toMatchObject({ 'c-2': 'running cx33' })
})
