// The driver for libvirt. It runs as a program of its own, and knows only the contract in src/ports/program.ts.
import { json } from 'node:stream/consumers'
import { LOGINS_AT_ONCE } from '../../core/program/libvirt-uri.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { CONTRACT_VERSION, type ProgramAnswer, type ProgramRequest } from '../../ports/program.ts'
import { DriverError } from '../driver-error.ts'
import { Hypervisor } from './hypervisor.ts'
import { answerTo } from './verbs.ts'

const hypervisors: Hypervisor[] = []
let answer: ProgramAnswer
try {
  const request = (await json(process.stdin)) as ProgramRequest
  if (request.version !== CONTRACT_VERSION) throw new DriverError('failed', `version must be ${CONTRACT_VERSION}`)
  await inParallel(request.targets, LOGINS_AT_ONCE, (uri) => {
    const hypervisor = new Hypervisor(uri)
    hypervisors.push(hypervisor)
    return hypervisor.awaitLogin()
  })
  answer = await answerTo(process.argv[2] ?? '', request, hypervisors)
} catch (error) {
  if (!(error instanceof DriverError)) throw error
  answer = { error: { kind: error.kind, message: error.message } }
} finally {
  for (const hypervisor of hypervisors) hypervisor.close()
}
console.log(JSON.stringify({ version: CONTRACT_VERSION, ...answer }))
