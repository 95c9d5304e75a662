import { onTestFinished, vi } from 'vitest'
import type { SimulatedHetzner } from '../../../simulation/hetzner/hetzner.ts'
import type { SimulatedProject } from '../../../simulation/hetzner/project.ts'
import type { Server } from '../../../simulation/hetzner/resources.ts'
import type { ProgramAnswer, Verb } from '../../../src/ports/program.ts'
import { type About, Driver } from '../../../src/providers/program/driver.ts'
import { deadline } from '../deadline.ts'
import { startHetzner } from './hetzner-platform.ts'

export interface OneServer {
  readonly hetzner: SimulatedHetzner
  readonly project: SimulatedProject
  readonly server: Server
  /** By default, the request has the id of `server`. */
  call(verb: Verb, about?: About): Promise<ProgramAnswer>
  list(): Promise<ProgramAnswer>
}

/** The driver, and a project with the running server `w-1`. Time passes only through `vi.advanceTimersByTime`. */
export async function startOneServer(variables?: (hetzner: SimulatedHetzner) => NodeJS.ProcessEnv): Promise<OneServer> {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const { hetzner, env, small } = await startHetzner()
  const { project } = hetzner
  const server = project.addServer('w-1', small.name)
  const driver = new Driver({ program: 'hetzner' }, { ...env, ...variables?.(hetzner) })
  return {
    hetzner,
    project,
    server,
    call: (verb, about) => driver.call(verb, { id: String(server.id), ...about }, deadline()),
    list: () => driver.call('describe', {}, deadline()),
  }
}
