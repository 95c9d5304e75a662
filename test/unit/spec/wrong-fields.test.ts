import { describe, expect, it } from 'vitest'
import { parseRollout } from '../../../src/spec/parse.ts'
import { sayProblems } from '../../../src/spec/say-problems.ts'
import { ETCD, ofGpu, ofWorker, problemsOf, request, specOf, wrongIn } from './requests.ts'

describe('a duration in a spec', () => {
  it.each<[string, unknown, number]>([
    ['a number, which means seconds', 90, 90],
    ['seconds', '90s', 90],
    ['minutes', '15m', 900],
    ['hours', '6h', 21_600],
    ['several units', '1h30m0s', 5400],
    ['days', '2d', 172_800],
    ['a fraction of an hour', '1.5h', 5400],
    ['a space before the unit', '15 m', 900],
    ['milliseconds that make a whole second', '1000ms', 1],
    ['the minimum', '1s', 1],
  ])('CKS-19 is accepted: %s', (_, written, seconds) => {
    expect(specOf(request({ preflight: { timeout: written } })).limits.preflightSeconds).toBe(seconds)
  })

  it.each<[string, unknown, string]>([
    ['a word', 'soon', '"soon" is not a valid duration; write 90s, 15m or 6h'],
    ['more than 10 years', 1e30, 'must be at most 10 years'],
    ['a last part without a unit', '1h30', '"1h30" is not a valid duration; write 90s, 15m or 6h'],
    ['an empty text', '', '"" is not a valid duration; write 90s, 15m or 6h'],
    ['a space', '  ', '"  " is not a valid duration; write 90s, 15m or 6h'],
    ['a text without a unit, which is ambiguous', '5000', '"5000" is not a valid duration; write 90s, 15m or 6h'],
    ['true', true, 'must be a duration such as 90s, 15m or 6h'],
    ['null', null, 'must be a duration such as 90s, 15m or 6h'],
    ['a list', ['15m'], 'must be a duration such as 90s, 15m or 6h'],
    ['infinity', Number.POSITIVE_INFINITY, 'must be a duration such as 90s, 15m or 6h'],
    ['zero', 0, 'must be at least 1 s'],
    ['half a second', '500ms', 'must be at least 1 s'],
    ['a negative duration', '-5m', 'must be at least 1 s'],
  ])('CKS-19 is refused: %s', (_, written, what) => {
    expect(problemsOf(parseRollout(request({ preflight: { timeout: written } })))).toEqual([
      { where: 'preflight.timeout', what, fix: '' },
    ])
  })

  it.each(['verify.settle', 'drain.gracePeriod'])('CKS-18 may be zero, but not negative, in %s', (path) => {
    const [group = '', field = ''] = path.split('.')

    expect(wrongIn(request({ [group]: { [field]: 0 } }))).toEqual([])
    expect(wrongIn(request({ [group]: { [field]: '-1s' } }))).toEqual([path])
  })

  it('CKS-16 must be whole seconds for a grace period, as the API server requires', () => {
    expect(wrongIn(request({ drain: { gracePeriod: '1500ms' } }))).toEqual(['drain.gracePeriod'])
  })
})

it.each(['constructor', 'toString'])('CKS-00 a pool cannot have the name %s', (name) => {
  const pools = { [name]: { type: 'worker', select: { labels: { pool: 'gpu' } } } }

  expect(wrongIn(request({ pools }))).toEqual(['pools'])
})

describe('maxUnavailable', () => {
  it.each<[string, unknown, unknown]>([
    ['1', 1, { count: 1 }],
    ['80', 80, { count: 80 }],
    ['1%', '1%', { percent: 1 }],
    ['25%', '25%', { percent: 25 }],
    ['100%', '100%', { percent: 100 }],
  ])('CKS-09 is an integer or a percentage: %s', (_, written, expected) => {
    const spec = specOf(ofWorker({ maxUnavailable: written }, { rollout: true }))

    expect(spec.pools.map((pool) => pool.maxUnavailable)).toEqual([expected])
  })

  it.each<[unknown]>([
    [0],
    [-1],
    [1.5],
    ['2'],
    ['0%'],
    ['101%'],
    ['-5%'],
    ['5.5%'],
    ['1000%'],
    ['25 %'],
    ['half'],
    [''],
    [true],
    [null],
    [[2]],
    [{ count: 2 }],
  ])('CKS-09 cannot be %j', (written) => {
    expect(wrongIn(ofWorker({ maxUnavailable: written }, { rollout: true }))).toEqual(['pools.worker.maxUnavailable'])
  })

  it('CKS-02 is refused with rollout: false, because it has no effect', () => {
    expect(problemsOf(parseRollout(ofWorker({ maxUnavailable: 2 })))).toEqual([
      {
        where: 'pools.worker.maxUnavailable',
        what: 'has no effect with rollout: false',
        fix: 'write rollout: true (the default is false), or remove this field',
      },
    ])
  })

  it.each([
    ['control', {}],
    ['etcd', { select: { machines: ['e-1'] } }],
  ])('CKS-09 is refused for pools of type %s', (name, pool) => {
    const given = request({ pools: { [name]: { ...pool, maxUnavailable: 2 } }, etcd: ETCD, rollout: true })

    expect(wrongIn(given)).toEqual([`pools.${name}.maxUnavailable`])
  })
})

describe('a spec with an invalid field', () => {
  it.each<[string, unknown, string[]]>([
    ['a number instead of an object', 7, ['spec']],
    ['null', null, ['spec']],
    ['a list instead of an object', [], ['spec']],
    ['an empty spec', {}, ['cluster', 'kubernetes', 'machines']],
    ['a cluster name with capital letters', request({ cluster: 'Prod' }), ['cluster']],
    ['a cluster name with a slash', request({ cluster: 'prod/eu' }), ['cluster']],
    ['a cluster name that is too long', request({ cluster: 'x'.repeat(64) }), ['cluster']],
    ['an empty cluster name', request({ cluster: '' }), ['cluster']],
    ['a cluster name that is a number', request({ cluster: 7 }), ['cluster']],
    ['no access to the cluster', request({ kubernetes: {} }), ['kubernetes']],
    ['both inCluster and context', request({ kubernetes: { inCluster: true, context: 'c' } }), ['kubernetes']],
    ['both inCluster and kubeconfig', request({ kubernetes: { inCluster: true, kubeconfig: '/k' } }), ['kubernetes']],
    ['inCluster: false', request({ kubernetes: { inCluster: false } }), ['kubernetes']],
    ['an empty context', request({ kubernetes: { context: '' } }), ['kubernetes.context']],
    ['an empty kubeconfig', request({ kubernetes: { kubeconfig: '' } }), ['kubernetes.kubeconfig']],
    [
      'an endpoint that is not a URL',
      request({ kubernetes: { context: 'c', endpoints: ['nowhere'] } }),
      ['kubernetes.endpoints.0'],
    ],
    [
      'an endpoint without TLS',
      request({ kubernetes: { context: 'c', endpoints: ['https://a', 'http://b'] } }),
      ['kubernetes.endpoints.1'],
    ],
    ['an empty namespace', request({ kubernetes: { context: 'c', namespace: '' } }), ['kubernetes.namespace']],
    ['machines without a provider', request({ machines: {} }), ['machines.provider']],
    ['an empty provider name', request({ machines: { provider: '' } }), ['machines.provider']],
    [
      'a provider option that is an object',
      request({ machines: { provider: 'x', login: { user: 'u' } } }),
      ['machines.login'],
    ],
    ['a provider option that is null', request({ machines: { provider: 'x', zone: null } }), ['machines.zone']],
    ['etcd without a provider', request({ etcd: {} }), ['etcd.provider']],
    ['pools as a list', request({ pools: [] }), ['pools']],
    ['a pool that is not an object', request({ pools: { worker: 'large' } }), ['pools.worker']],
    ['an unknown pool type', ofGpu({ type: 'gpu' }), ['pools.gpu.type']],
    ['an empty selector', ofGpu({ select: {} }), ['pools.gpu.select']],
    [
      'a selector with both labels and machines',
      ofGpu({ select: { labels: { a: 'b' }, machines: ['m'] } }),
      ['pools.gpu.select'],
    ],
    ['a label value that is a number', ofGpu({ select: { labels: { a: 1 } } }), ['pools.gpu.select.labels.a']],
    [
      'a selector without labels, which would select every node',
      ofGpu({ select: { labels: {} } }),
      ['pools.gpu.select.labels'],
    ],
    [
      'a selector without machines',
      request({ pools: { etcd: { select: { machines: [] } } }, etcd: ETCD }),
      ['pools.etcd.select.machines'],
    ],
    ['an empty offering', ofWorker({ offering: '' }), ['pools.worker.offering']],
    ['an empty list of offerings', ofWorker({ offering: [] }), ['pools.worker.offering']],
    ['an offering that is a number', ofWorker({ offering: 4 }), ['pools.worker.offering']],
    ['an empty offering in a list', ofWorker({ offering: ['a', ''] }), ['pools.worker.offering.1']],
    ['a root disk of 0 GiB', ofWorker({ rootDiskGiB: 0 }), ['pools.worker.rootDiskGiB']],
    ['a root disk size that is not an integer', ofWorker({ rootDiskGiB: 80.5 }), ['pools.worker.rootDiskGiB']],
    ['a root disk size that is a text', ofWorker({ rootDiskGiB: '80' }), ['pools.worker.rootDiskGiB']],
    ['affinity groups that are not a list', ofWorker({ affinityGroups: 'a' }), ['pools.worker.affinityGroups']],
    ['an empty affinity group name', ofWorker({ affinityGroups: [''] }), ['pools.worker.affinityGroups.0']],
    ['a duplicate affinity group', ofWorker({ affinityGroups: ['a', 'b', 'a'] }), ['pools.worker.affinityGroups']],
    ['a text for rollout', request({ rollout: 'yes' }), ['rollout']],
    ['a number for startStopped', request({ startStopped: 1 }), ['startStopped']],
    ['an invalid value for drain.barePods', request({ drain: { barePods: 'delete' } }), ['drain.barePods']],
    ['an invalid value for drain.emptyDir', request({ drain: { emptyDir: 'evict' } }), ['drain.emptyDir']],
    [
      'invalid values for drain.order, drain.skip and drain.waitCompleted',
      request({
        drain: {
          order: ['together'],
          skip: [{}],
          waitCompleted: [{ matchExpressions: [{ key: 'a', operator: 'In' }] }],
        },
      }),
      ['drain.order', 'drain.skip.0', 'drain.waitCompleted.0.matchExpressions.0'],
    ],
    [
      'drain.onBlocked: force with a drain that ends too early for it',
      request({ drain: { timeout: '5m', onBlocked: 'force' } }),
      ['drain.force.drainOlderThan'],
    ],
    ['no parallel evictions', request({ drain: { parallelEvictions: 0 } }), ['drain.parallelEvictions']],
    ['too many parallel evictions', request({ drain: { parallelEvictions: 201 } }), ['drain.parallelEvictions']],
    ['an invalid drain.timeout', request({ drain: { timeout: 'never' } }), ['drain.timeout']],
    [
      'a negative preflight.tolerateUnready',
      request({ preflight: { tolerateUnready: -1 } }),
      ['preflight.tolerateUnready'],
    ],
    [
      'a preflight.tolerateUnready that is not an integer',
      request({ preflight: { tolerateUnready: 0.5 } }),
      ['preflight.tolerateUnready'],
    ],
    [
      'a startup taint with an effect, although only a key is allowed',
      request({ verify: { startupTaints: ['example.com/agent:NoExecute'] } }),
      ['verify.startupTaints.0'],
    ],
    ['an invalid verify.timeout', request({ verify: { timeout: 'never' } }), ['verify.timeout']],
    ['an invalid batchTimeout', request({ batchTimeout: 'never' }), ['batchTimeout']],
    ['a changeReserve of 0', request({ changeReserve: 0 }), ['changeReserve']],
    ['a machineTimeout of 0', request({ machineTimeout: 0 }), ['machineTimeout']],
    ['a releaseTimeout of 0', request({ releaseTimeout: 0 }), ['releaseTimeout']],
  ])('CKS-01 is refused with the path of the field: %s', (_, given, expected) => {
    expect(wrongIn(given)).toEqual(expected)
  })

  it('CKS-01 is refused with the expected format: an endpoint must be an https address', () => {
    const given = request({ kubernetes: { context: 'c', endpoints: ['http://b'] } })

    expect(sayProblems(problemsOf(parseRollout(given)))).toContain('https')
  })
})
