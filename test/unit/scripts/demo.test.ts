import { setImmediate as later } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { demoArguments, PROVIDERS } from '../../../demo/arguments.ts'
import { Cleanup } from '../../../demo/cleanup.ts'
import { sayNext } from '../../../demo/next.ts'
import { DEMOS } from '../../../scripts/suites.mjs'

it.each([...DEMOS, '--fail drain', ...PROVIDERS.map((name) => `--provider ${name}`)])(
  'the demo "%s" names valid demos to try next',
  (options) => {
    const next = sayNext(demoArguments(options.match(/\S+/g) ?? [])).match(/(?<=npm run demo -- ).*/g)

    expect(next?.map((one) => demoArguments(one.split(' ')))).toHaveLength(options.includes('--fail') ? 1 : 3)
  },
)

it.each([
  ['office', '--cluster takes shop or home; not office'],
  ['home --provider ssh', 'goes with --provider simulated, azure-vm, cloudstack; not ssh'],
  ['home --provider azure-vmss --notice', 'not azure-vmss'],
  ['home --kubernetes real', 'does not go with --kubernetes real'],
  ['home --fail drain', 'does not go with --fail'],
  ['home --keep --two-clusters', 'does not go with --two-clusters'],
])('the demo refuses --cluster %s', (options, why) => {
  expect(() => demoArguments(['--cluster', ...options.split(' ')])).toThrow(why)
})

it.each([
  ['--drain --move', 'choose either --drain or --move'],
  ['--move --provider ssh', '--move goes without --provider'],
  ['--move --fail start', '--move takes --fail app; not start'],
])('the demo refuses %s', (options, why) => {
  expect(() => demoArguments(options.split(' '))).toThrow(why)
})

it('the cleanup stops the last part first, and continues after an error', async () => {
  const cleanup = new Cleanup()
  const stopped: string[] = []
  cleanup.add(() => stopped.push('first'))
  cleanup.add(() => Promise.reject(new Error('busy')))
  cleanup.add(() => stopped.push('last'))

  await expect(cleanup.run()).rejects.toThrow('busy')
  expect(stopped).toEqual(['last', 'first'])
})

it('the cleanup also stops a part that is still starting', async () => {
  const cleanup = new Cleanup()
  const stopped: string[] = []
  const starting = cleanup.open(() => later({ close: () => stopped.push('slow') }))

  await Promise.all([cleanup.run(), expect(starting).rejects.toThrow('has ended')])
  expect(stopped).toEqual(['slow'])
})
