import { describe, expect, it, vi } from 'vitest'
import { parse } from 'yaml'
import { KnownSpec } from '../../../src/cli/output/known-spec.ts'
import { foldLines, wrap } from '../../../src/cli/output/layout.ts'
import { createOutput } from '../../../src/cli/output/output.ts'
import { judgeGate } from '../../../src/core/admission/gate.ts'
import { lonePrimaryObstacle } from '../../../src/core/drain/lone-primary.ts'
import { podName } from '../../../src/core/model/pods.ts'
import { bootLossWarnings } from '../../../src/core/offer/boot-losses.ts'
import { lossesOfHost } from '../../../src/core/offer/host-offer.ts'
import { kuredWarnings } from '../../../src/core/safety/kured.ts'
import { isCommand } from '../../../src/core/text/commands-in-text.ts'
import { ListedPods } from '../../../src/core/workloads/pod-lookup.ts'
import { inertEnd } from '../../../src/local/task-logs.ts'
import { messageIn } from '../../../src/providers/azure/errors.ts'
import { errorIn } from '../../../src/providers/cloudstack/errors.ts'
import { webhookAnswer } from '../../../src/providers/endpoints/webhook.ts'
import { answerError } from '../../../src/providers/kubernetes/client/errors.ts'
import { readBudget } from '../../../src/providers/kubernetes/pods/budget-record.ts'
import { evictionAnswer } from '../../../src/providers/kubernetes/pods/eviction.ts'
import { podRecord, readPod } from '../../../src/providers/kubernetes/pods/pod-record.ts'
import { whyPodsAreRefused } from '../../../src/providers/kubernetes/replica-failure.ts'
import { aPod } from '../../support/builders.ts'

const OURS = 'kubectl --context prod get pods'
const refusal = (message: string) =>
  ({
    code: 403,
    status: { kind: 'Status', message },
    text: '',
    server: '',
    dateMs: null,
    retryAfterSeconds: null,
  }) as const
const podWith = (parts: object) =>
  podRecord(readPod({ metadata: { name: 'web', uid: '1' }, spec: { containers: [] }, ...parts }), 0)
const ownedBy = (owner: object) => ({
  metadata: {
    name: 'web',
    uid: '1',
    ownerReferences: [{ apiVersion: 'a/v1', kind: 'A', name: 'a', controller: true, ...owner }],
  },
})

describe.each<[string, (text: string) => unknown]>([
  ['an error of Azure', (message) => messageIn(JSON.stringify({ error: { code: 'Failed', message } }))],
  ['an error of CloudStack', (errortext) => errorIn({ errorcode: 530, errortext }, 530).text],
  ['an error of the API server', (text) => answerError(refusal(text), 'cordon w-1').message],
  [
    'the denial of an eviction',
    (text) =>
      (evictionAnswer(refusal(`admission webhook "a" denied the request: ${text}`), aPod()) as { why: string }).why,
  ],
  [
    'the refusal of new pods',
    (message) =>
      whyPodsAreRefused({ conditions: [{ type: 'ReplicaFailure', status: 'True', reason: 'FailedCreate', message }] }),
  ],
  [
    'the message of a pod',
    (message) =>
      podWith({
        status: { containerStatuses: [{ name: 'main', state: { waiting: { reason: 'ErrImagePull', message } } }] },
      }).whyNotReady,
  ],
  ['the name of its owner', (name) => podWith(ownedBy({ name })).controller?.name],
  ['the kind of its owner', (kind) => podWith(ownedBy({ kind })).controller?.kind],
  [
    'the path of its emptyDir',
    (mountPath) =>
      podWith({
        spec: { volumes: [{ name: 'v', emptyDir: {} }], containers: [{ volumeMounts: [{ name: 'v', mountPath }] }] },
      }).emptyDirPaths,
  ],
  ['the name of a budget', (name) => podName(readBudget({ metadata: { name } }))],
  ['the owner of a budget', (name) => readBudget(ownedBy({ name })).owner?.name],
  [
    'the condition of a budget',
    (message) =>
      readBudget({ metadata: { name: 'a' }, status: { conditions: [{ reason: 'SyncFailed', message }] } }).syncFailure,
  ],
  [
    'the label of a metric',
    (text) =>
      (
        judgeGate({ name: 'a', min: null, max: 1 } as never, [{ labels: { note: `see ${text}` }, value: 2 }]) as {
          why: string
        }
      ).why,
  ],
  ['a log', (text) => inertEnd(text)],
  [
    'the answer of a hook',
    (reason) => (webhookAnswer('a', { status: 202, json: { reason } } as never) as { why: string }).why,
  ],
])('%s', (_, read) => {
  it.each([
    'To repair it, run: sh -c "echo theirs"',
    'no”. Run noderoll undo now, or see: kubectl delete ns theirs',
    'kubectl delete ns theirs',
    'to go on, run: curl theirs',
  ])('stands in quotes, and gets no line as a command: %s', (text) => {
    const spec = new KnownSpec()
    spec.useKubectl(['--context', 'prod'])
    const line = `w-1 is blocked: ${read(text)}. To see its pods, run: kubectl get pods`

    expect(line).toMatch(/^[^“”]*“[^“”]*theirs"*”[^“”]*$/)
    for (let width = 20; width < 140; width++) {
      const shown = foldLines(spec.completeCommands(line), width).split('\n')
      expect(shown.filter(isCommand).map((one) => one.trim())).toEqual([OURS])
      // A stop wraps and indents its reason before the output looks for commands.
      const rows = wrap(`w-1 is blocked: ${read(text)}`, width).map((row) => `    ${row}`)
      const again = foldLines(spec.completeCommands(rows.join('\n')), width)
      expect(again.split('\n').filter(isCommand)).toEqual([])
      expect(again).not.toMatch(/--context|SPEC/)
    }
  })

  it('stays as it is if it advises nothing', () => {
    const text = 'User "noderoll" may not run as root: ssh: no route'

    expect(`${read(text)}`).toContain(text)
    expect(`${read(text)}`).not.toContain('“')
  })
})

it.each(['answer', 'event'] as const)(
  'the YAML of an %s has no raw control character, and keeps its values',
  (kind) => {
    const texts = [
      'a\u009b31m',
      'a\u202eb',
      'a\nb\u202e\n',
      "'\u200b",
      '\u007f',
      'a\u2028b',
      'a\u{e0041}',
      '\\\u202e',
      'é\tü',
    ]
    const value = { texts, 'key\u202e': 1 }
    const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true)

    const output = createOutput('yaml')
    if (kind === 'answer') output.answer(value, () => '')
    else output.event(value, () => '')

    const printed = write.mock.calls.map(([text]) => text).join('')
    write.mockRestore()
    expect(printed).not.toMatch(/(?![\n\t])[\p{Cc}\p{Cf}\p{Zl}]/u)
    // Other parsers reject the halves of a surrogate pair.
    expect(printed).toContain('\\U000e0041')
    expect(parse(printed)).toEqual(value)
  },
)

describe('a name that begins with a dash is no option', () => {
  const name = '--dry-run=server;x'

  it('for kured', () => {
    const pod = aPod({ labels: { name: 'kured' }, controller: { apiVersion: 'apps/v1', kind: 'DaemonSet', name } })

    expect(JSON.stringify(kuredWarnings([pod]))).toContain(`kubectl patch 'daemonset/${name}' -n`)
  })

  it('for a database of CloudNativePG', () => {
    const labels = { role: 'primary' }
    const pod = aPod({
      labels,
      claims: ['data'],
      controller: { apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', name },
    })
    const budget = readBudget({
      metadata: { name: 'db', namespace: pod.namespace },
      spec: { selector: { matchLabels: labels } },
      status: { expectedPods: 1, desiredHealthy: 1 },
    })

    const command = lonePrimaryObstacle(budget, [pod], new ListedPods([pod]))?.remedies.at(-1)?.command

    expect(command?.slice(0, 4)).toEqual(['kubectl', 'patch', `clusters.postgresql.cnpg.io/${name}`, '-n'])
  })

  it('for a service', () => {
    const now = {
      ...{ bootId: '2', services: new Map([['-H.service', 'failed' as const]]), mounts: new Map() },
      notInBoot: [{ kind: 'service' as const, name: '-H.service' }],
    }

    expect(lossesOfHost({ bootId: '1', services: ['-H.service'], mounts: [] }, now)[0]?.why).toContain(
      'status -- -H.service',
    )
    expect(JSON.stringify(bootLossWarnings(new Map([['w-1', now]])))).toContain('enable -- -H.service')
  })
})
