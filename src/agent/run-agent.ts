import { setTimeout as sleep } from 'node:timers/promises'
import { mayApprove, takesNodeDown } from '../core/model/notice.ts'
import type { NoticeSource } from '../ports/notice-source.ts'
import { type NodeAccess, reportOnNode } from './own-node.ts'

/** Microsoft recommends one request a second. */
const POLL_MS = 1_000
/** While nothing changes, the agent checks its condition and repeats a warning only this often. */
const REFRESH_MS = 300_000
/** An approved event can still wait for other machines. The agent repeats its approval this often. */
const APPROVE_AGAIN_MS = 30_000

export type AgentLog = (level: 'INFO' | 'WARN', message: string, fields?: object) => void

/** Reports the notices of one machine on its Node, and approves them after the drain. Stores nothing itself. */
export async function runAgent(
  source: NoticeSource,
  access: NodeAccess,
  log: AgentLog,
  stopped: AbortSignal,
): Promise<void> {
  let reported = { text: '', atMs: 0 }
  let warned = { text: '', atMs: 0 }
  const approvedAtMs = new Map<string, number>()
  const isNews = (text: string, last: typeof reported): boolean =>
    text !== last.text || performance.now() - last.atMs > REFRESH_MS
  while (!stopped.aborted) {
    try {
      await poll()
      if (warned.text !== '') log('INFO', 'The agent works again')
      warned = { text: '', atMs: 0 }
    } catch (error) {
      warn(error instanceof Error ? error.message : String(error))
    }
    await sleep(POLL_MS, undefined, { signal: stopped }).catch(() => undefined)
  }

  async function poll(): Promise<void> {
    const notices = await source.read(stopped)
    const text = JSON.stringify(notices)
    const mayNeedApproval = notices.some((one) => takesNodeDown(one) && one.phase === 'due' && !one.isShared)
    if (!mayNeedApproval && !isNews(text, reported)) return
    const isChange = text !== reported.text
    // A write can take effect although its response is lost. The condition is unknown until the next success.
    reported = { text: '', atMs: 0 }
    const { marked, isCordoned } = await reportOnNode(access, notices, stopped)
    reported = { text, atMs: performance.now() }
    if (isChange) log('INFO', 'Reported the notices of this machine', { notices })
    for (const [id, atMs] of approvedAtMs) if (performance.now() - atMs > APPROVE_AGAIN_MS) approvedAtMs.delete(id)
    for (const notice of notices) {
      if (approvedAtMs.has(notice.id) || !mayApprove(notice, marked, isCordoned, Date.now())) continue
      await source.approve(notice.id, stopped)
      approvedAtMs.set(notice.id, performance.now())
      log('INFO', 'Approved the event, because the node is drained', { id: notice.id, type: notice.type })
    }
  }

  function warn(reason: string): void {
    if (stopped.aborted || !isNews(reason, warned)) return
    warned = { text: reason, atMs: performance.now() }
    log('WARN', 'The agent keeps its last report and retries', { reason })
  }
}
