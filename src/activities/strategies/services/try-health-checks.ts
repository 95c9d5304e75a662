import { failure } from '../../../api/failures.ts'
import { capabilityOf } from '../../../ports/machines.ts'
import type { HostService } from '../../../ports/services.ts'
import type { Step } from '../../run/define-step.ts'
import { pause } from '../../run/wait.ts'

/** Throws if the health check of a running service fails before its update. It would also fail after a rollback. */
export async function tryHealthChecks(
  { connections, attempt }: Step,
  machineId: string,
  services: readonly HostService[],
): Promise<void> {
  for (const service of services) {
    const { name, health, isRunning } = service
    if (!isRunning || health.command === null || health.precheck === false) continue
    const endMs = performance.now() + health.timeoutSeconds * 1000
    for (;;) {
      const { why } = await capabilityOf(connections.machines, 'services').check(machineId, service, attempt.signal)
      if (why === null) break
      const found = `${name} is not healthy before its update: ${why}`
      if (performance.now() >= endMs)
        throw failure(
          'PreflightFailed',
          `${found}. noderoll restarted nothing on this host. Correct health.command in services.yaml, or set health.precheck to false if only the new files can pass the check (risk: a wrong check fails only after the restart)`,
        )
      await attempt.waitsFor([found])
      await pause(health.intervalSeconds * 1000, attempt.signal)
    }
  }
}
