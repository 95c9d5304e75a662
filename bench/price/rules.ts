// The functions of the product that the benchmark asks.

export { dataAtRisk } from '../../src/core/forecast/lost-files.ts'
export { withHostFiles } from '../../src/core/forecast/old-nodes.ts'
export { readNode } from '../../src/providers/kubernetes/nodes/node-record.ts'
export { podRecord, readPod } from '../../src/providers/kubernetes/pods/pod-record.ts'
export { drain, toDrainPolicy } from '../../src/spec/drain.ts'
