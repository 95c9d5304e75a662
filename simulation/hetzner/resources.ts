// Resources as Hetzner's API returns them. They follow the package `schema` of hcloud-go 2.54.

interface Offer {
  readonly id: number
  name: string
  available: boolean
  readonly recommended: boolean
  deprecation: { readonly announced: string; readonly unavailable_after: string } | null
}

export interface ServerType {
  readonly id: number
  readonly name: string
  readonly cores: number
  readonly memory: number
  disk: number
  readonly architecture: 'x86' | 'arm'
  storage_type: 'local' | 'network'
  readonly locations: readonly [Offer]
}

export interface Server {
  readonly id: number
  readonly name: string
  status: 'running' | 'off' | 'starting' | 'migrating' | 'rebuilding'
  locked: boolean
  rescue_enabled: boolean
  iso: { readonly id: number; readonly name: string } | null
  server_type: ServerType
  primary_disk_size: number
}

export interface Action {
  readonly id: number
  readonly command: string
  readonly started: string
  readonly resources: readonly { readonly id: number; readonly type: 'server' }[]
  status: 'running' | 'success' | 'error'
  progress: number
  finished: string | null
  error: { readonly code: string; readonly message: string } | null
}

const LOCATION = {
  id: 1,
  name: 'fsn1',
  description: 'Falkenstein DC Park 1',
  country: 'DE',
  city: 'Falkenstein',
  latitude: 50.47612,
  longitude: 12.370071,
  network_zone: 'eu-central',
}

const TYPES = [
  { name: 'cx23', cores: 2, memory: 4, disk: 40, architecture: 'x86' },
  { name: 'cx33', cores: 4, memory: 8, disk: 80, architecture: 'x86' },
  { name: 'cx43', cores: 8, memory: 16, disk: 160, architecture: 'x86' },
  { name: 'cax21', cores: 4, memory: 8, disk: 80, architecture: 'arm' },
] as const

const FIXED_FIELDS_OF_A_SERVER = {
  created: '2026-01-15T09:00:00Z',
  location: LOCATION,
  image: null,
  labels: {},
  backup_window: null,
  public_net: { ipv4: null, ipv6: null, floating_ips: [], firewalls: [] },
  private_net: [],
  included_traffic: 0,
  ingoing_traffic: null,
  outgoing_traffic: null,
  protection: { delete: false, rebuild: false },
  volumes: [],
  load_balancers: [],
  placement_group: null,
}

export function newTypes(): ServerType[] {
  return TYPES.map((type, at) => ({
    ...type,
    id: at + 1,
    description: type.name.toUpperCase(),
    category: 'cost_optimized',
    cpu_type: 'shared',
    storage_type: 'local',
    prices: [],
    locations: [{ id: LOCATION.id, name: LOCATION.name, available: true, recommended: false, deprecation: null }],
  }))
}

export function newServer(id: number, name: string, type: ServerType): Server {
  return {
    ...FIXED_FIELDS_OF_A_SERVER,
    id,
    name,
    status: 'running',
    locked: false,
    rescue_enabled: false,
    iso: null,
    server_type: type,
    primary_disk_size: type.disk,
  }
}

export function newAction(id: number, command: string, server: Server): Action {
  const resources = [{ id: server.id, type: 'server' } as const]
  return {
    id,
    command,
    resources,
    started: new Date().toISOString(),
    status: 'running',
    progress: 0,
    finished: null,
    error: null,
  }
}

export function isOffered({ locations: [{ name, deprecation }] }: ServerType): boolean {
  return name === LOCATION.name && (deprecation === null || Date.parse(deprecation.unavailable_after) > Date.now())
}
