/** Each cause of a wrong end, with the words in which docs/reference/drain-rules.md states it. */
export const STATED_LIMITS = {
  'reported loss': '"Done" can include a small loss',
  'late crash': 'A pod that crashes later',
  'late start': 'or that is created later',
  'hidden by other damage': 'noderoll counts pods, so old damage can hide new damage',
  'bad deploy': 'So does a bad deploy',
  'outside outage': 'or an outside outage, that outlasts its time',
  'fault beside the change': 'Pods do not show why they fail',
  'failing successor': 'It evicts the next when a new pod has been Ready',
  'room taken': 'they can take the capacity that evicted pods need to return',
  'undo of an outage': 'fails during an undo, and the change has harmed its workload',
  'lasting failure': 'fails, and replaces no pod of this drain',
  'changed after the plan': 'It cannot foresee pods that fail, heal or scale later',
  'silent node': 'A pod on a dead node looks Ready',
  'cannot run twice': 'A program that cannot run twice',
  'client in a crash loop': 'A client that crashes without its server',
  'sealed pod': 'A sealed pod does not count as working',
  'broken webhook': 'While such a webhook is down, the drain waits',
  'slow start': 'A start that takes longer than `workloads.timeout` can stop a good change',
  'empty canary': 'If the canary had pods at the failure of a soak, it needs pods again',
  'untested repair': 'Otherwise the retry fails, also after a real repair',
} as const

export type StatedLimit = keyof typeof STATED_LIMITS
