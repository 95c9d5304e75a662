import type { ArmBodies } from '../arm-bodies.ts'
import type { ArmScaleSet } from './scale-set-state.ts'

/** Source: the example listAutoscaleSetting.json of Microsoft.Insights 2022-10-01. The numbers are strings. */
export function autoscaleBodies(set: ArmScaleSet, bodies: ArmBodies): object[] {
  if (set.autoscaleSetting === undefined) return []
  const { enabled, maxima } = set.autoscaleSetting
  const name = `${set.name}-autoscale`
  const profiles = maxima.map((maximum, at) => ({
    name: `profile-${at + 1}`,
    capacity: { minimum: '1', maximum: String(maximum), default: '1' },
    rules: [],
  }))
  const targetResourceUri = bodies.id('virtualMachineScaleSets', set)
  return [
    { name, type: 'Microsoft.Insights/autoscaleSettings', properties: { name, enabled, targetResourceUri, profiles } },
  ]
}
