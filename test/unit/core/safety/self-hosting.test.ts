import { describe, expect, it } from 'vitest'
import { outOfDate } from '../../../../src/core/choice/work.ts'
import {
  ownNodes,
  type PodPlace,
  type SelfHosting,
  selfHostingProblems,
} from '../../../../src/core/safety/self-hosting.ts'
import { aWorker, someFacts } from '../../../support/builders.ts'

const MEMBERS = [aWorker('w-1'), aWorker('w-2')]

function on(node: string, pod = `noderoll-${node}`): PodPlace {
  return { node, namespace: 'noderoll', pod }
}

function hosting(inside: readonly PodPlace[], overrides: Partial<SelfHosting> = {}): SelfHosting {
  return { inside, hasOutside: false, temporalInside: null, ...overrides }
}

describe('a rollout of the cluster that runs noderoll', () => {
  it('CKS-24 is refused if all noderoll workers run on one node that would be rolled', () => {
    const [problem, ...others] = selfHostingProblems(hosting([on('w-2'), on('w-2', 'noderoll-b')]), MEMBERS)

    expect(others).toEqual([])
    expect(problem).toEqual({
      where: 'selfHosted',
      what: 'all noderoll workers (2) run on node w-2, which this rollout drains',
      fix: 'run another worker on another node, or set selfHosted: true to let the rollout pause until a worker runs again',
    })
  })

  it.each([
    ['two nodes have a worker', hosting([on('w-1'), on('w-2')])],
    ['another worker runs outside of the cluster', hosting([on('w-1')], { hasOutside: true })],
    ['the node of the worker is in no pool', hosting([on('infra-1')])],
    ['no worker runs in the cluster', hosting([], { hasOutside: true })],
  ])('CKS-24 is allowed if it cannot stop all noderoll workers: %s', (_, found) => {
    expect(selfHostingProblems(found, MEMBERS)).toEqual([])
  })

  it('CKS-24 is allowed if no node would be rolled', () => {
    const rolled = outOfDate(someFacts([aWorker('w-1', { machine: { offering: 'large' } })]))

    expect(selfHostingProblems(hosting([on('w-1')], { temporalInside: 'x.svc' }), rolled)).toEqual([])
  })

  it('CKS-24 is refused if the Temporal server runs in the same cluster', () => {
    const found = hosting([on('w-1'), on('w-2')], { temporalInside: 'frontend.temporal.svc' })

    expect(selfHostingProblems(found, MEMBERS)).toMatchObject([
      { what: 'Temporal (frontend.temporal.svc) runs in the cluster that this rollout changes' },
    ])
  })

  it('CKS-24 finds the nodes of all noderoll workers, each once', () => {
    expect(ownNodes(hosting([on('w-2'), on('w-1'), on('w-2', 'b')]))).toEqual(['w-1', 'w-2'])
  })
})
