import { LEAD_SECONDS, MOST_NOTICES, NOTICE_WORD, type Notice, takesNodeDown } from '../core/model/notice.ts'
import type { NoticeSource } from '../ports/notice-source.ts'
import { fieldsIn, send } from './send.ts'

/** The first request switches the service on, which can take two minutes. */
const FIRST_READ_MS = 150_000
const REQUEST_MS = 10_000

/** Azure's Scheduled Events, from the instance metadata service at `metadataUrl`. */
export function scheduledEvents(metadataUrl: string): NoticeSource {
  const base = `${metadataUrl.replace(/\/+$/, '')}/metadata`
  const url = `${base}/scheduledevents?api-version=2020-07-01`
  const get = { method: 'GET', headers: { Metadata: 'true' }, limitMs: REQUEST_MS } as const
  let vmName = ''
  let limitMs = FIRST_READ_MS
  return {
    read: async (stopped) => {
      // Events name the VM. In a scale set, the Node has another name.
      const nameUrl = `${base}/instance/compute/name?api-version=2021-02-01&format=text`
      const name = vmName || (await send({ ...get, doing: 'read the name of the VM', url: nameUrl }, stopped)).trim()
      if (!/^[^\s<{"]+$/.test(name)) throw new Error('the metadata service did not return the name of the VM')
      vmName = name
      const text = await send({ ...get, doing: 'read the scheduled events', url, limitMs }, stopped)
      const notices = noticesIn(text, vmName, Date.now())
      limitMs = REQUEST_MS
      return notices
    },
    approve: async (id, stopped) => {
      const headers = { ...get.headers, 'content-type': 'application/json' }
      const body = { StartRequests: [{ EventId: id }] }
      await send({ ...get, method: 'POST', doing: `approve event ${id}`, url, headers, body }, stopped)
    },
  }
}

/** Returns the events of one VM. A VM also sees the events of its whole scale set or availability set. */
export function noticesIn(text: string, vmName: string, nowMs: number): Notice[] {
  const { Events: events } = fieldsIn(text)
  if (!Array.isArray(events)) throw notValid('a list of events')
  const isOwn = (name: unknown): boolean => String(name).toLowerCase() === vmName.toLowerCase()
  const notices = events.flatMap((event): Notice[] => {
    const { EventId: id, EventType: type, EventStatus, NotBefore, Resources }: Record<string, unknown> = Object(event)
    if (!Array.isArray(Resources)) throw notValid('the resources of an event')
    if (!Resources.some(isOwn)) return []
    if (!isWord(id)) throw notValid('the id of an event')
    if (typeof type !== 'string') throw notValid('the type of an event')
    const atMs = Date.parse(String(NotBefore))
    const waiting = atMs - nowMs > LEAD_SECONDS * 1000 ? 'later' : 'due'
    return [
      {
        id,
        type: isWord(type) ? type : 'Unknown',
        phase: EventStatus === 'Started' ? 'started' : waiting,
        notBefore: Number.isNaN(atMs) ? null : new Date(atMs).toISOString(),
        isShared: !Resources.every(isOwn),
      },
    ]
  })
  return notices.sort((a, b) => Number(takesNodeDown(b)) - Number(takesNodeDown(a))).slice(0, MOST_NOTICES)
}

function isWord(value: unknown): value is string {
  return typeof value === 'string' && NOTICE_WORD.test(value)
}

function notValid(missing: string): Error {
  return new Error(`could not read the scheduled events: the response lacks ${missing}`)
}
