// A project of the real OpenTofu. Its stand-in for the resource of a node pool asks this process to add nodes.

import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { fromConda } from '../../../scripts/programs/conda-forge.mjs'

const MODULE = fileURLToPath(new URL('../../../deploy/terraform', import.meta.url))
const ASK =
  'fetch(process.argv[1]).then(async (answer) => { console.log(await answer.text()); process.exitCode = answer.ok ? 0 : 1 })'

/** `NODEROLL_TEST_TERRAFORM` names another program, such as Terraform. */
export async function ensureOpenTofu(): Promise<string> {
  return process.env.NODEROLL_TEST_TERRAFORM ?? join(await fromConda('opentofu', '1.11.5'), 'tofu')
}

/** The caller must close it. */
export async function servePools(create: (name: string) => Promise<unknown>): Promise<Server> {
  const server = createServer(({ url = '' }, answer) => {
    create(url.slice(1)).then(
      () => answer.end('created'),
      (error) => answer.writeHead(500).end(String(error)),
    )
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return server
}

/** `move` has further inputs of the module. Without it, the project has only `create_before_destroy`. */
export function writeProject(folder: string, server: Server, name: string, move?: object): Promise<void> {
  return writePools(folder, server, { pool: { name, move } })
}

export interface WrittenPool {
  readonly name: string
  readonly move?: object | undefined
  /** As in Google's module: the name is the key, and the resource has no `create_before_destroy`. */
  readonly isKeyed?: boolean
}

/** Writes one resource for each key. The module of `pool` is called `move`, and that of each other `move_KEY`. */
export async function writePools(folder: string, server: Server, pools: Record<string, WrittenPool>): Promise<void> {
  const command = `http://127.0.0.1:${(server.address() as AddressInfo).port}/\${self.triggers_replace}`
  const provisioner = { 'local-exec': { interpreter: [process.execPath, '-e', ASK], command, quiet: true } }
  const resources = Object.entries(pools).map(([key, { name, isKeyed }]) => {
    const shape = isKeyed ? { for_each: { [name]: name } } : { lifecycle: { create_before_destroy: true } }
    return [key, { triggers_replace: name, ...shape, provisioner }]
  })
  const modules = Object.entries(pools).flatMap(([key, { move, isKeyed }]) => {
    const resource = isKeyed ? `one(values(terraform_data.${key}))` : `terraform_data.${key}`
    const [id, own] = ['id', 'triggers_replace'].map((field) => `\${${resource}.${field}}`)
    const inputs = { source: MODULE, pool: { id: `${id}/${own}` }, nodes: 'role=web', to: `pool=${own}`, ...move }
    return move ? [[key === 'pool' ? 'move' : `move_${key}`, inputs]] : []
  })
  const project = {
    resource: { terraform_data: Object.fromEntries(resources) },
    ...(modules.length > 0 && { module: Object.fromEntries(modules) }),
  }
  await writeFile(join(folder, 'main.tf.json'), JSON.stringify(project))
}

/** A resource with `create_before_destroy` runs no provisioner at its deletion. So the caller removes each other pool. */
export async function poolsInState(folder: string): Promise<string[]> {
  const { resources } = JSON.parse(await readFile(join(folder, 'terraform.tfstate'), 'utf8'))
  return resources
    .flatMap(({ module = '', instances }: { module?: string; instances: unknown[] }) =>
      module.startsWith('module.move') ? [] : instances,
    )
    .map((one: { attributes: { triggers_replace: { value: string } } }) => one.attributes.triggers_replace.value)
}
