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

export async function ensureOpenTofu(): Promise<string> {
  return join(await fromConda('opentofu', '1.11.5'), 'tofu')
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
export async function writeProject(folder: string, server: Server, name: string, move?: object): Promise<void> {
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const command = `${url}/\${self.triggers_replace}`
  const provisioner = { 'local-exec': { interpreter: [process.execPath, '-e', ASK], command, quiet: true } }
  const pool = { triggers_replace: name, lifecycle: { create_before_destroy: true }, provisioner }
  const [id, own] = ['id', 'triggers_replace'].map((field) => `\${terraform_data.pool.${field}}`)
  const inputs = { source: MODULE, pool: { id: `${id}/${own}` }, nodes: 'role=web', to: `pool=${own}`, ...move }
  const project = { resource: { terraform_data: { pool } }, ...(move && { module: { move: inputs } }) }
  await writeFile(join(folder, 'main.tf.json'), JSON.stringify(project))
}

/** A resource with `create_before_destroy` runs no provisioner at its deletion. So the caller removes each other pool. */
export async function poolsInState(folder: string): Promise<string[]> {
  const { resources } = JSON.parse(await readFile(join(folder, 'terraform.tfstate'), 'utf8'))
  const { instances } = resources.find(({ name }: { name: string }) => name === 'pool')
  return instances.map(
    (one: { attributes: { triggers_replace: { value: string } } }) => one.attributes.triggers_replace.value,
  )
}
