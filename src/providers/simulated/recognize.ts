import type { Recognize } from '../provider.ts'

/** The demo puts these labels on its Nodes. A simulated cloud always listens on the user's own computer. */
export const SIMULATED_LABELS = { port: 'simulated.noderoll.io/port', cluster: 'simulated.noderoll.io/cluster' }

export const recognizeSimulated: Recognize = async ([first]) => {
  const port = first?.labels[SIMULATED_LABELS.port] ?? ''
  const cluster = first?.labels[SIMULATED_LABELS.cluster]
  if (!/^\d+$/.test(port) || cluster === undefined) return null
  return {
    provider: 'simulated',
    options: { url: `http://127.0.0.1:${port}`, cluster },
    advice: ['The machines of the demo. Their offerings are small, medium and large.'],
  }
}
