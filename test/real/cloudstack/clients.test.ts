import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { pythonPackage, run } from '../../../scripts/cache.mjs'
import { findGo } from '../../../scripts/programs/go.mjs'
import { startCloudStack } from '../../support/cloudstack/stand-in.ts'

const HERE = fileURLToPath(new URL('.', import.meta.url))
const CS = '5.2.0'
const log = (line: string) => console.log(line)

/** Returns the programs and arguments that run each client. */
const CLIENTS = {
  'the Python client cs': async () => {
    const env = await pythonPackage('cs', CS, log)
    return { program: 'python3', args: [join(HERE, 'client.py')], options: { env } }
  },
  'the official Go client': async () => {
    const go = findGo()
    return { program: go, args: ['run', '.'], options: { cwd: join(HERE, 'go') } }
  },
}

it.each(Object.entries(CLIENTS))('the simulated CloudStack works with %s', { timeout: 180_000 }, async (_, install) => {
  const { cloud, cloudStack } = await startCloudStack({ delays: { stopMs: 50, changeMs: 50, startMs: 50 } })
  onTestFinished(() => cloudStack.close())
  cloud.addMachine({ cluster: 'blue', name: 'blue-node-1', type: 'worker', offering: 'small' })
  const { apiKey, secretKey } = cloudStack.keys
  const { program, args, options } = await install()

  const printed = await run(program, [...args, cloudStack.url, apiKey, secretKey, 'blue-node-1', 'large'], options)

  expect(JSON.parse(printed)).toMatchObject({ state: 'Running', serviceofferingname: 'large', cpunumber: 8 })
  expect(cloudStack.acts()).toEqual(['stop', 'scale', 'start'].map((act) => `${act}VirtualMachine blue-node-1`))
})
