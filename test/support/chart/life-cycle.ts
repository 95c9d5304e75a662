import { expect } from 'vitest'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { type Chart, type HelmVersion, Installation, STORED } from './installation.ts'

/** Installs `chart` with one Helm. With the other, upgrades twice, rolls back twice and uninstalls. */
export async function expectRecordsToSurvive(
  bed: RolloutBed,
  chart: Chart,
  first: HelmVersion,
  then: HelmVersion,
): Promise<void> {
  const installation = await Installation.open(bed)
  await installation.with(chart, first, 'install')
  await installation.store()
  const steps: Readonly<Record<string, () => Promise<unknown>>> = {
    upgrade: () => installation.with('current', then, 'upgrade'),
    'second upgrade': () => installation.with('current', then, 'upgrade', '--set', 'replicas=3'),
    'rollback to the upgrade': () => installation.helm(then, 'rollback', '2'),
    'rollback to the installation': () => installation.helm(then, 'rollback', '1'),
    uninstall: () => installation.helm(then, 'uninstall'),
  }
  for (const [name, step] of Object.entries(steps)) {
    await step()
    expect(await installation.stored(), `after the ${name}`).toEqual(STORED)
  }
}
