import type { Look } from '../objects/resource.ts'
import { isAllowed } from './authorize.ts'
import { MASTERS, type User } from './users.ts'

export const ACCESS_REVIEWS = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews'

/**
 * Answers a SelfSubjectAccessReview, and stores nothing. Every authenticated user may send one: see system:basic-user in
 * Kubernetes' bootstrappolicy/policy.go.
 */
export function reviewAccess(look: Look, user: User, body: string): object {
  const review = JSON.parse(body)
  const { verb, group = '', resource, subresource = '', namespace = '', name = '' } = review.spec.resourceAttributes
  const request = { verb, resource: { group, plural: resource }, subresource, namespace, name }
  return { ...review, status: { allowed: user.groups.includes(MASTERS) || isAllowed(look, user, request) } }
}
