#!/usr/bin/env node
// A driver as a user writes it: one executable file. The tests of `noderoll rehearse` put mistakes into it.
import { setMaxListeners } from 'node:events'
import { readFileSync } from 'node:fs'
import { Agent, request as httpsRequest } from 'node:https'
import { json } from 'node:stream/consumers'

/**
 * @typedef {{ cpu?: number, memoryMiB?: number, rootDiskGiB?: number }} Change
 * @typedef {Record<string, any>} Fields
 * @typedef {{ vmid: number, node: string, path: string, status: Fields, config: Fields, tasks: string[] }} Vm
 */

/** The default is 60 s. After this time, the HA manager cuts the power of its VMs. */
const SHUTDOWN_SECONDS = 3600
/** Shorter than noderoll's limit, so that the error can name the request. */
const LIMIT_MS = 15_000
const SET_TOKEN = 'set NODEROLL_PROGRAM_PVE_TOKEN to USER@REALM!NAME=SECRET (docs/proxmox.md)'
const SET_CA = 'set NODEROLL_PROGRAM_PVE_CA to the path of a copy of /etc/pve/pve-root-ca.pem'

/** @type {{ targets: string[], id?: string, change?: Change, operation?: string }} */
const { targets, id, change, operation } = await json(process.stdin)
const { NODEROLL_PROGRAM_PVE_TOKEN: token, NODEROLL_PROGRAM_PVE_CA: caFile } = process.env
const agent = new Agent({ keepAlive: true, maxSockets: 8 })
const requests = new AbortController()
setMaxListeners(0, requests.signal)
setTimeout(() => requests.abort(), LIMIT_MS).unref()
let server = ''

const answer = await answerTo(process.argv[2]).catch((error) => {
  if (!error.kind) throw error
  return { error: { kind: error.kind, message: error.message } }
})
console.log(JSON.stringify({ version: 1, ...answer }))
// A target that is down would keep the process alive.
requests.abort()

/** @param {string} verb */
async function answerTo(verb) {
  agent.options.ca = readCa()
  const guests = await listGuests()
  const listed = guests.filter((guest) => isVm(guest) && (!id || id === `${guest.vmid}`))
  if (verb === 'describe') {
    const operationError = operation && (await errorOfTask(operation))
    const vms = (await Promise.all(listed.map(readVm))).filter(uuidOf)
    return { machines: await Promise.all(vms.map((vm) => describe(vm, guests))), operationError }
  }
  const act = { stop, resize, start }[verb]
  if (!act || !id || listed.length === 0) throw failure('failed', `cannot ${verb} the VM ${id}; check its id and the right VM.Audit`)
  const vm = await readVm(listed[0])
  const { power, whyUnknown, busy } = stateOf(vm)
  if (busy || (power !== 'running' && power !== 'stopped'))
    throw failure('notNow', whyUnknown ?? `VM ${id} is busy (${busy ?? power})`)
  return { operation: await act(vm) }
}

function readCa() {
  try {
    return caFile ? readFileSync(caFile) : undefined
  } catch ({ code }) {
    throw failure('failed', `could not read the CA of Proxmox (${code}); ${SET_CA}`)
  }
}

/** Uses the first target that answers. Each call lists again, because a migration changes the host of a VM. */
async function listGuests() {
  if (!/^\S+@\S+!\S+=\S+$/.test(token?.trim() ?? '')) throw failure('failed', `the token is missing or incomplete; ${SET_TOKEN}`)
  if (targets.length === 0 || !targets.every((url) => url.startsWith('https://') && URL.canParse(url)))
    throw failure('failed', 'targets must list the hosts of one cluster, such as https://pve1:8006')
  const asked = targets.map(async (url) => ({ url, all: await api('GET', '/cluster/resources', { type: 'vm' }, url) }))
  const { url, all } = await Promise.any(asked).catch(({ errors }) => Promise.reject(errors[0]))
  server = url
  if (all.some(isVm)) return all
  const why = 'Proxmox hides VMs without the right VM.Audit, and a token with privilege separation (the default) needs its own rights'
  const fix = 'Grant the rights to both user and token, or create a token with the pveum commands in docs/proxmox.md'
  throw failure('failed', `the token sees no VM at ${url}. ${why}. ${fix}`)
}

/** @param {Fields} guest */
function isVm({ type, template }) {
  return type === 'qemu' && !template
}

/**
 * The status in the list can be 10 s old, so this asks the host.
 * @param {{ vmid: number, node: string }} listed
 * @returns {Promise<Vm>}
 */
async function readVm({ vmid, node }) {
  const path = `/nodes/${node}/qemu/${vmid}`
  const tasks = await api('GET', `/nodes/${node}/tasks`, { vmid, source: 'active' })
  const status = await api('GET', `${path}/status/current`)
  // Without `current`, pending values look applied. That is true only of a stopped VM.
  const config = await api('GET', `${path}/config`, { current: Number(status.status === 'running') })
  return { vmid, node, path, status, config, tasks: tasks.filter(({ endtime }) => !endtime).map(({ type }) => type) }
}

/**
 * @param {Vm} vm
 * @param {Fields[]} guests
 */
async function describe(vm, guests) {
  const { cpu, memoryMiB } = sizeOf(vm)
  return {
    id: `${vm.vmid}`,
    name: vm.config.name ?? `VM ${vm.vmid}`,
    systemUuid: uuidOf(vm),
    ...stateOf(vm),
    cpu,
    memoryMiB,
    rootDiskGiB: rootDiskOf(vm)?.sizeGiB,
    ...(change && { refusals: await refusalsOf(vm), warnings: await warningsOf(vm), host: await hostOf(vm, guests) }),
  }
}

/**
 * The token may not see all guests. So the used memory counts if it is more than that of the visible ones.
 * @param {Vm} vm
 * @param {Fields[]} guests VMs and containers
 */
async function hostOf({ node }, guests) {
  const { maxmem, mem = 0 } = await readHost(node)
  const running = guests.filter((guest) => guest.node === node && guest.status !== 'stopped')
  const assigned = running.reduce((sum, guest) => sum + (guest.maxmem ?? 0), 0)
  return maxmem ? { name: node, freeMemoryMiB: Math.floor((maxmem - Math.max(assigned, mem)) / 2 ** 20) } : null
}

/** @param {string} node */
async function readHost(node) {
  return (await api('GET', '/nodes')).find((one) => one.node === node)
}

/** @param {Vm} vm */
function uuidOf({ config }) {
  return /(?:^|,)uuid=([\da-f-]{36})/i.exec(config.smbios1 ?? '')?.[1]
}

/**
 * For a VM with HA, a task only passes the request on. So the state of the HA manager counts too.
 * @param {Vm} vm
 */
function stateOf({ vmid, status: { status, qmpstatus = status, lock, ha }, tasks }) {
  const busy = lock ?? tasks.find((type) => ['resize', 'qmreboot', 'qmigrate'].includes(type))
  const isStartedByHa = status === 'stopped' && ['request_start', 'started'].includes(ha?.state)
  if (ha?.state === 'error') return { power: 'unknown', whyUnknown: `HA has given up VM ${vmid}; read its task log` }
  if (tasks.includes('qmshutdown') || ha?.state === 'request_stop') return { power: 'stopping', busy }
  if (tasks.includes('qmstart') || isStartedByHa) return { power: 'starting', busy }
  if (qmpstatus !== status) return { power: 'unknown', whyUnknown: `VM ${vmid} has the state ${qmpstatus}`, busy }
  return { power: status, busy }
}

/**
 * With `vcpus`, the other CPUs are spares for hot-plug.
 * @param {Pick<Vm, 'config'>} vm
 */
function sizeOf({ config: { sockets = 1, cores = 1, vcpus = sockets * cores, memory = 512 } }) {
  const memoryMiB = Number(/(?:^|current=)(\d+)/.exec(memory)?.[1])
  return { cpu: Number(vcpus), spareCpus: sockets * cores - vcpus, sockets: Number(sockets), memoryMiB }
}

/**
 * Returns the minimum memory in MiB, or 0 if the guest always has all its memory.
 * @param {Pick<Vm, 'config'>} vm
 */
function lowerBalloonOf({ config }) {
  return config.balloon < sizeOf({ config }).memoryMiB ? Number(config.balloon) : 0
}

/** @param {Pick<Vm, 'vmid' | 'node'>} vm */
function deleteBalloon({ vmid, node }) {
  return `first run "qm set ${vmid} --delete balloon" on ${node}`
}

/**
 * The first disk in the boot order.
 * @param {Pick<Vm, 'config'>} vm
 */
function rootDiskOf({ config }) {
  const order = /order=([^,]+)/.exec(config.boot ?? '')?.[1].split(';') ?? [config.bootdisk]
  const disk = order.find((key) => /^(scsi|virtio|sata|ide)\d/.test(key) && !/media=cdrom/.test(config[key]))
  const [, amount, unit] = /,size=([\d.]+)([KMGT]?)/.exec(config[disk]) ?? []
  return amount && { disk, sizeGiB: amount * 1024 ** (['', 'K', 'M', 'G', 'T'].indexOf(unit) - 3) }
}

/**
 * Finds what would fail only when the node is drained, or the VM is off.
 * @param {Vm} vm
 */
async function refusalsOf({ vmid, node, path, status, config: current }) {
  const config = await api('GET', `${path}/config`)
  const now = sizeOf({ config })
  const { cpu, spareCpus, sockets, memoryMiB } = { ...now, ...change }
  const { maxcpu, maxmem } = await readHost(node)
  const isTuned = Object.keys(config).some((key) => /^(numa\d+|affinity)$/.test(key))
  const reasons = [
    ...(await checkRights({ vmid, config })).map(({ refusal }) => refusal),
    !maxcpu && `runs on ${node}, whose size is unknown; give the token the right Sys.Audit`,
    cpu + spareCpus > maxcpu && `would not start, because ${node} has only ${maxcpu} CPUs; choose fewer`,
    memoryMiB * 2 ** 20 > maxmem && `would have more memory than ${node}; choose less`,
    (cpu + spareCpus) % sockets !== 0 && `has ${sockets} sockets; add or remove the same number of CPUs in each`,
    lowerBalloonOf({ config }) > memoryMiB && `has a minimum memory (balloon) of ${config.balloon} MiB, which exceeds the new memory; ${deleteBalloon({ vmid, node })}`,
    isTuned && (cpu !== now.cpu || memoryMiB !== now.memoryMiB) && 'has NUMA cells or pinned CPUs; set the new size in Proxmox, and start the rollout again',
    status.status === 'running' && `${current.acpi}` === '0' && !status.agent && 'cannot be shut down; enable ACPI or the guest agent, and restart it',
    ...(await Promise.all(Object.values(config).map((value) => whyIsoIsMissing(node, value)))),
  ]
  return reasons.filter(Boolean).map((reason) => `VM ${vmid} ${reason}`)
}

/**
 * Checks the rights for the change. Proxmox checks each field of a request, also one that keeps its value.
 * @param {Pick<Vm, 'vmid' | 'config'>} vm
 */
function checkRights({ vmid, config }) {
  const { cpu, rootDiskGiB } = change ?? {}
  const onVm = ['VM.PowerMgmt', ...(cpu ? ['VM.Config.CPU', 'VM.Config.Memory'] : []), ...(rootDiskGiB ? ['VM.Config.Disk'] : [])]
  const storage = rootDiskGiB && /^(?:file=)?([\w.-]+):/.exec(config[rootDiskOf({ config })?.disk] ?? '')?.[1]
  return Promise.all([
    checkRightsOn(`/vms/${vmid}`, onVm, 'NoderollResize'),
    storage ? checkRightsOn(`/storage/${storage}`, ['Datastore.AllocateSpace'], 'PVEDatastoreUser') : {},
  ])
}

/**
 * @param {string} path
 * @param {string[]} needed
 * @param {string} role which has these rights
 * @returns {Promise<{ refusal?: string, warning?: string }>}
 */
async function checkRightsOn(path, needed, role) {
  const held = (await api('GET', '/access/permissions', { path }).catch(() => null))?.[path]
  if (!held) return { warning: `could not read the token's rights on ${path}; check that it has ${needed.join(', ')}` }
  // The value 0 only means that a right does not propagate.
  const missing = needed.filter((right) => !(right in held))
  if (missing.length === 0) return {}
  const [, user, name] = /^(\S+)!([^=]+)=/.exec(token.trim())
  const fix = `run "pveum acl modify ${path} --users ${user} --roles ${role}" on a Proxmox host (docs/proxmox.md)`
  const ifSeparated = `With privilege separation, add --tokens '${user}!${name}'`
  return { refusal: `cannot be changed, because the token lacks ${missing.join(', ')} on ${path}; ${fix}. ${ifSeparated}` }
}

/**
 * A running VM keeps a deleted ISO image open.
 * @param {string} node
 * @param {unknown} value of any setting of the VM
 */
async function whyIsoIsMissing(node, value) {
  const [, volume, storage] = /^(?:file=)?(([\w.-]+):iso\/[^,]+),.*media=cdrom/.exec(`${value}`) ?? []
  if (!volume) return null
  try {
    await api('GET', `/nodes/${node}/storage/${storage}/content/${encodeURIComponent(volume)}`)
    return null
  } catch (error) {
    if (error.statusCode === 403) return `needs ${volume} to start; give the token the right Datastore.Audit on ${storage}`
    if (error.statusCode !== 500) throw error
    return `would not start without ${volume}, which ${node} cannot read; restore that image, or eject it`
  }
}

/** @param {Vm} vm */
async function warningsOf(vm) {
  const { vmid, path, status, config } = vm
  const pending = (await api('GET', `${path}/pending`)).filter((row) => 'pending' in row || row.delete)
  return [
    ...(await checkRights({ vmid, config })).map(({ warning }) => warning),
    await balloonWarningOf(vm),
    pending.length > 0 && `the start of VM ${vmid} also applies its pending changes (${pending.map(({ key }) => key).join(', ')})`,
    status.ha?.managed && `HA cuts the power of a guest that has not shut down after ${SHUTDOWN_SECONDS} s`,
  ].filter(Boolean)
}

/**
 * Proxmox starts a guest with its minimum memory (`vm_start_nolock`), and the kubelet reads its memory only once.
 * This is no refusal, because the change may be an undo.
 * @param {Vm} vm
 */
async function balloonWarningOf(vm) {
  const { memoryMiB } = change
  if (!memoryMiB || memoryMiB === sizeOf(vm).memoryMiB) return null
  const balloon = lowerBalloonOf({ config: await api('GET', `${vm.path}/config`) })
  if (balloon === 0 || balloon > memoryMiB) return null
  if (balloon < memoryMiB)
    return `VM ${vm.vmid} starts with only its minimum memory (balloon) of ${balloon} MiB, so its node will probably fail the verification; ${deleteBalloon(vm)}`
  const fix = `To get the old minimum back afterwards, run "qm set ${vm.vmid} --balloon ${balloon}" on ${vm.node}`
  return `the minimum memory (balloon) of VM ${vm.vmid} will equal its memory, and so will follow a later resize or undo. ${fix}`
}

/** @param {Vm} vm */
async function mustBePossible(vm) {
  const refusals = await refusalsOf(vm)
  if (refusals.length > 0) throw failure('failed', refusals.join('. '))
}

/** @param {Vm} vm */
async function stop(vm) {
  if (vm.status.status === 'stopped') return null
  await mustBePossible(vm)
  const cluster = (await api('GET', '/cluster/status')).find(({ type }) => type === 'cluster')
  if (cluster && !cluster.quorate) throw failure('notNow', 'Proxmox has no quorum, so the VM would not start again')
  return api('POST', `${vm.path}/status/shutdown`, { timeout: SHUTDOWN_SECONDS })
}

/** @param {Vm} vm */
async function resize(vm) {
  const { cpu, memoryMiB, rootDiskGiB } = change
  const { sockets, spareCpus } = sizeOf(vm)
  const { digest, vcpus, balloon } = vm.config
  // Otherwise, the guest would start with its old memory.
  const memory = { memory: memoryMiB, ...(Number(balloon) === sizeOf(vm).memoryMiB && { balloon: memoryMiB }) }
  await mustBePossible(vm)
  // With the digest, Proxmox refuses to overwrite the edit of another client.
  if (cpu) await api('PUT', `${vm.path}/config`, { cores: (cpu + spareCpus) / sockets, ...(vcpus && { vcpus: cpu }), ...memory, digest })
  // A relative size, such as +10G, would grow the disk again at each retry.
  return rootDiskGiB && api('PUT', `${vm.path}/resize`, { disk: rootDiskOf(vm).disk, size: `${rootDiskGiB}G` })
}

/** @param {Vm} vm */
async function start({ path, status }) {
  return status.status === 'running' ? null : api('POST', `${path}/status/start`)
}

/** @param {string} upid the id of a task, which begins with `UPID:HOST:` */
async function errorOfTask(upid) {
  const path = `/nodes/${upid.split(':')[1]}/tasks/${encodeURIComponent(upid)}`
  const { exitstatus = 'OK' } = await api('GET', `${path}/status`)
  // After the timeout of a shutdown, the guest may still go off.
  if (/^(OK|WARNINGS)|powerdown failed - got timeout/.test(exitstatus)) return null
  // The status has only QEMU's exit code. Other lines of the log can come from hooks, and contain secrets.
  const ofQemu = (await api('GET', `${path}/log`)).map(({ t }) => t).filter((line) => /^kvm: (?!warning)/.test(line))
  const message = [...ofQemu, exitstatus].join('; ')
  return { kind: kindOf(message), message }
}

/** @param {string} message */
function kindOf(message) {
  if (/Cannot allocate memory|vcpus allowed per VM|hugepage allocation failed/.test(message)) return 'noCapacity'
  return /is locked|can't lock file|no quorum|checksum mismatch|already running|not running/.test(message) ? 'notNow' : 'failed'
}

/**
 * @param {'GET' | 'POST' | 'PUT'} method
 * @param {string} path
 * @param {Fields} fields
 * @param {string} url
 */
async function api(method, path, fields = {}, url = server) {
  const form = `${new URLSearchParams(fields)}`
  const [query, body] = method === 'GET' ? [`?${form}`, ''] : ['', form]
  const headers = { authorization: `PVEAPIToken=${token.trim()}`, 'content-type': 'application/x-www-form-urlencoded' }
  const what = `${method} ${path} at ${url}`
  const response = await new Promise((resolve, reject) => {
    httpsRequest(new URL(`/api2/json${path}${query}`, url), { method, headers, agent, signal: requests.signal }, resolve).on('error', reject).end(body)
  }).catch(({ message, code }) => {
    if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') throw failure('failed', `${what}: ${message}; use a name of the certificate as the target`)
    if (/certificate/.test(message)) throw failure('failed', `${what}: ${message}; ${SET_CA}`)
    throw failure('unreachable', `${what} got no answer (${code})`)
  })
  const { statusCode, statusMessage } = response
  const content = await json(response).catch(() => null)
  if (statusCode === 200 && content) return content.data
  const message = `${what}: ${statusCode} ${[statusMessage, ...Object.values(content?.errors ?? {})].join(' ')}`
  if (statusCode === 401) throw failure('failed', `${message}; the token is wrong or has expired, so ${SET_TOKEN}`)
  // Codes above 500 come from the proxy between the hosts. A read also fails while its VM moves.
  const isUnknown = statusCode === 200 || statusCode > 500 || (statusCode === 500 && method === 'GET')
  throw Object.assign(failure(isUnknown ? 'unreachable' : kindOf(message), message), { statusCode })
}

/**
 * @param {string} kind
 * @param {string} message
 */
function failure(kind, message) {
  return Object.assign(new Error(message), { kind })
}
