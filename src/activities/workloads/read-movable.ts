import type { PodRecord } from '../../core/model/pods.js'
import { withRefuge } from '../../core/rescue/failing-pods.js'
import { type VolumeReader, volumeReader } from '../cluster/read-volumes.js'
import type { Survey } from './survey.js'

/** Returns those of the pods that the unchanged nodes can take. */
export async function readMovable(failing: readonly PodRecord[], survey: Survey): Promise<PodRecord[]> {
  if (failing.length === 0) return []
  const { step, pods, around } = survey
  const volumes = readers.get(step) ?? volumeReader(step)
  readers.set(step, volumes)
  const nodes = await step.connections.cluster.recentNodes(step.attempt.signal)
  return withRefuge(await volumes.addTo(failing), nodes, pods, around)
}

/** A wait asks with each look, and the volumes cost a list of the whole cluster. */
const readers = new WeakMap<Survey['step'], VolumeReader>()
