import { Refusal } from './errors.ts'
import type { SimulatedProject } from './project.ts'

const DEFAULT_PAGE = 25
const LARGEST_PAGE = 50

/** Returns the body of the reply, or throws a `Refusal`. */
export function route(project: SimulatedProject, method: string, url: URL, body: unknown): object {
  const [, id] = /\/(\d+)/.exec(url.pathname) ?? []
  switch (`${method} ${url.pathname.replace(`/${id}`, '/ID')}`) {
    case 'GET /v1/servers':
      return pageOf('servers', project.servers, url.searchParams)
    case 'GET /v1/server_types':
      return pageOf('server_types', project.types, url.searchParams)
    case 'GET /v1/servers/ID':
      return { server: withId(project.servers, id) }
    case 'GET /v1/actions/ID':
    case 'GET /v1/servers/actions/ID':
      return { action: withId(project.actions, id) }
    case 'POST /v1/servers/ID/actions/shutdown':
      return { action: project.shutDown(withId(project.servers, id)) }
    case 'POST /v1/servers/ID/actions/poweron':
      return { action: project.powerOn(withId(project.servers, id)) }
    case 'POST /v1/servers/ID/actions/change_type':
      return { action: project.changeType(withId(project.servers, id), Object(body)) }
    default:
      throw new Refusal('not_found', 'route not found')
  }
}

function withId<T extends { readonly id: number }>(all: readonly T[], id: string | undefined): T {
  const found = all.find((one) => String(one.id) === id)
  if (found === undefined) throw new Refusal('not_found', `entity with ID '${id}' not found`)
  return found
}

function pageOf(key: string, all: readonly object[], query: URLSearchParams): object {
  const page = Number(query.get('page') ?? 1)
  const size = Math.min(LARGEST_PAGE, Number(query.get('per_page') ?? DEFAULT_PAGE))
  const last = Math.max(1, Math.ceil(all.length / size))
  const pagination = {
    page,
    per_page: size,
    previous_page: page > 1 ? page - 1 : null,
    next_page: page < last ? page + 1 : null,
    last_page: last,
    total_entries: all.length,
  }
  return { [key]: all.slice((page - 1) * size, page * size), meta: { pagination } }
}
