import { z } from 'zod'
import type { Permission } from '../../../core/access/permissions.ts'
import type { KubernetesApi } from './api.ts'
import { objectIn } from './objects.ts'

const API = 'authorization.k8s.io/v1'
const REVIEW = z.object({ status: z.object({ allowed: z.boolean() }) })

/** Asks as `kubectl auth can-i` does. The role system:basic-user allows this for every authenticated user. */
export async function isAllowed(api: KubernetesApi, asked: Permission, signal: AbortSignal): Promise<boolean | null> {
  const doing = `check the permission to ${asked.verb} ${asked.resource}`
  const body = { apiVersion: API, kind: 'SelfSubjectAccessReview', spec: { resourceAttributes: asked } }
  const path = `/apis/${API}/selfsubjectaccessreviews`
  const answer = await api.call({ doing, method: 'POST', onlyAsks: true, path, body }, signal)
  return [403, 404, 405].includes(answer.code) ? null : objectIn(answer, REVIEW, doing).status.allowed
}
