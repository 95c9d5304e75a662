import { randomBytes } from 'node:crypto'
import { unauthorized } from '../objects/api-error.ts'

export interface User {
  readonly name: string
  readonly groups: readonly string[]
}

/** Users in this group have all permissions. */
export const MASTERS = 'system:masters'
/**
 * The group of the kubelets. Kubelets send many requests, so the audit log does not keep the bodies of these requests.
 */
export const KUBELETS = 'system:nodes'

const AUTHENTICATED = 'system:authenticated'
const ANONYMOUS: User = { name: 'system:anonymous', groups: ['system:unauthenticated'] }

const TOKEN_BYTES = 24

/** Creates one bearer token for each user, and finds the user of a token. */
export class Users {
  readonly #tokens = new Map<string, string>()
  readonly #users = new Map<string, User>()

  constructor(users: readonly { readonly name: string; readonly groups?: readonly string[] }[]) {
    for (const { name, groups = [] } of users) {
      const token = randomBytes(TOKEN_BYTES).toString('base64url')
      this.#tokens.set(name, token)
      this.#users.set(token, { name, groups: [...groups, AUTHENTICATED] })
    }
  }

  tokenOf(name: string): string {
    const token = this.#tokens.get(name)
    if (token === undefined) throw new Error(`There is no user ${name}`)
    return token
  }

  /** Returns the anonymous user if the request has no bearer token. Throws `ApiError` 401 if the token is unknown. */
  authenticate(authorization: string | undefined): User {
    const token = /^Bearer\s+(\S+)$/i.exec(authorization ?? '')?.[1]
    if (token === undefined) return ANONYMOUS
    const user = this.#users.get(token)
    if (user === undefined) throw unauthorized()
    return user
  }
}
