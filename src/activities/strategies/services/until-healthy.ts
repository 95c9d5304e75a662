import { failure } from '../../../api/failures.ts'
import { type HealthySince, judgeHealth } from '../../../core/strategies/services/health.ts'
import type { CheckedService, Services } from '../../../ports/services.ts'
import type { Step } from '../../run/define-step.ts'
import { pause } from '../../run/wait.ts'

/** Waits until a service has stayed healthy for long enough after its restart (KTRW-06). Returns the id of its run. */
export async function untilHealthy(
  { attempt }: Step,
  hosts: Services,
  machineId: string,
  service: CheckedService,
): Promise<string> {
  const { signal } = attempt
  const { name, health } = service
  const restartedAt = performance.now()
  let healthy: HealthySince | null = null
  await pause(health.delaySeconds * 1000, signal)
  for (;;) {
    signal.throwIfAborted()
    const beganAt = performance.now()
    const check = await hosts.check(machineId, service, signal)
    const verdict = judgeHealth(health, healthy, { ...check, at: (beganAt - restartedAt) / 1000 })
    if (verdict.kind === 'healthy') return check.run
    if (verdict.kind === 'tooLate') {
      const limit = `${health.timeoutSeconds} s (health.timeout)`
      throw failure(
        'MachineFailed',
        `${name} did not become healthy within ${limit} after its restart: ${verdict.why}. For its log on the host, run: journalctl -u ${name}`,
      )
    }
    healthy = verdict.healthy
    await attempt.waitsFor([`${name}: ${verdict.why}`])
    await pause(beganAt + health.intervalSeconds * 1000 - performance.now(), signal)
  }
}
