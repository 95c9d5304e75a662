import { expect, it } from 'vitest'
import { initText } from '../../../src/cli/output/init-text.ts'

it.each([
  ['azure-vm', 'rollout.yaml', ['noderoll plan', 'noderoll run']],
  ['ssh', 'rollout.yaml', ['noderoll plan --task patch', 'noderoll run --task patch']],
  ['ssh', 'prod.yaml', ['noderoll plan --file prod.yaml --task patch', 'noderoll run --file prod.yaml --task patch']],
  ['azure-vm', 'a b.yaml', ["noderoll plan --file 'a b.yaml'", "noderoll run --file 'a b.yaml'"]],
])('init names the next commands for %s and %s', (provider, file, commands) => {
  expect(initText({ file, cluster: 'prod', provider }).match(/noderoll .*/g)).toEqual(commands)
})
