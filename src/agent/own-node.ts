import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type MarkedNotice, NOTICE_CONDITION, NOTICE_MARK, type Notice } from '../core/model/notice.ts'
import { fieldsIn, send } from './send.ts'

const REQUEST_MS = 10_000

export interface NodeAccess {
  readonly node: string
  readonly apiServer: string
  /** The folder with the files `token` and `ca.crt`. */
  readonly serviceAccount: string
}

interface Condition {
  readonly type: string
  readonly status: string
  readonly reason: string
  readonly message: string
}

interface WireNode {
  readonly metadata: { readonly annotations?: Readonly<Record<string, string>> }
  readonly spec?: { readonly unschedulable?: boolean }
  readonly status?: { readonly conditions?: readonly Condition[] }
}

export interface OwnNode {
  readonly isCordoned: boolean
  readonly marked: readonly MarkedNotice[]
}

/** Writes the notices to the Node, unless it has them already. Returns what the workers have done about them. */
export async function reportOnNode(
  access: NodeAccess,
  notices: readonly Notice[],
  stopped: AbortSignal,
): Promise<OwnNode> {
  let node = await call(access, undefined, stopped)
  const found = node.status?.conditions?.find(({ type }) => type === NOTICE_CONDITION)
  const wanted = conditionOf(notices)
  if (found?.status !== wanted.status || found.message !== wanted.message) {
    const now = new Date().toISOString()
    const times = { lastHeartbeatTime: now, ...(found?.status !== wanted.status && { lastTransitionTime: now }) }
    node = await call(access, { status: { conditions: [{ ...wanted, ...times }] } }, stopped)
  }
  const { notices: marked } = fieldsIn(node.metadata.annotations?.[NOTICE_MARK] ?? '')
  return { isCordoned: node.spec?.unschedulable === true, marked: Array.isArray(marked) ? marked.map(Object) : [] }
}

function conditionOf(notices: readonly Notice[]): Condition {
  const [first] = notices
  return first === undefined
    ? { type: NOTICE_CONDITION, status: 'False', reason: 'NoEvent', message: 'Azure has announced no event' }
    : { type: NOTICE_CONDITION, status: 'True', reason: first.type, message: JSON.stringify(notices) }
}

async function call(access: NodeAccess, patch: object | undefined, stopped: AbortSignal): Promise<WireNode> {
  // The kubelet replaces the token before it expires.
  const read = (name: string): Promise<string> => readFile(join(access.serviceAccount, name), 'utf8')
  const request = {
    doing: `${patch === undefined ? 'read' : 'update'} the status of node ${access.node}`,
    method: patch === undefined ? 'GET' : 'PATCH',
    url: `${access.apiServer}/api/v1/nodes/${encodeURIComponent(access.node)}/status`,
    headers: {
      authorization: `Bearer ${(await read('token')).trim()}`,
      'user-agent': 'noderoll-agent',
      // A plain merge patch would replace all conditions, including Ready.
      'content-type': 'application/strategic-merge-patch+json',
    },
    body: patch,
    ca: await read('ca.crt'),
    limitMs: REQUEST_MS,
  } as const
  return JSON.parse(await send(request, stopped))
}
