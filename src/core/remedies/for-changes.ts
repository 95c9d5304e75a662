import type { Remedy } from './remedy.js'

export const UNDO: Remedy = {
  kind: 'undo',
  text: 'go back to the last good settings',
  command: ['noderoll', 'undo', '--file', 'SPEC'],
}

export function acceptRemedy(cluster: string, id: string): Remedy {
  return {
    kind: 'accept',
    text: 'live with the failure',
    command: ['noderoll', 'accept', cluster, id, '--reason', 'TEXT'],
  }
}
