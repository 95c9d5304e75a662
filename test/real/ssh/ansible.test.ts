import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { beforeAll, describe, expect, it } from 'vitest'
import { pythonPackage, run } from '../../../scripts/cache.mjs'
import { batchSizes } from '../../../src/core/strategies/services/serial.ts'
import { filledIn } from '../../../src/providers/ssh/ansible/template.ts'
import { readHosts } from '../../../src/providers/ssh/inventory.ts'
import { sshOptions } from '../../../src/providers/ssh/options.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'

const ANSIBLE = '2.22.1'
const INVENTORIES = join(import.meta.dirname, '../../fixtures/inventories')
const environment = () => pythonPackage('ansible-core', ANSIBLE, (line) => console.log(line))

/** Calls the function of Ansible that splits the hosts of a play into batches. */
const BATCHES = `
import json, sys
from types import SimpleNamespace as Fake
from ansible.executor.playbook_executor import PlaybookExecutor
sizes = []
for hosts, serial in json.loads(sys.argv[1]):
    inventory = Fake(get_hosts=lambda *_, **__: list(range(hosts)))
    play = Fake(hosts='all', order=None, serial=serial)
    sizes.append([len(batch) for batch in PlaybookExecutor._get_serialized_batches(Fake(_inventory=inventory), play)])
print(json.dumps(sizes))
`

it('KTRW-02 makes the same batches as Ansible', { timeout: 120_000 }, async () => {
  const entry = fc.oneof(
    fc.integer({ min: 1, max: 60 }),
    fc.integer({ min: 1, max: 100 }).map((percent) => `${percent}%`),
  )
  const cases = await fc.sample(
    fc.tuple(fc.integer({ min: 1, max: 120 }), fc.array(entry, { minLength: 1, maxLength: 4 })),
    { numRuns: 500 },
  )

  const printed = await run('python3', ['-W', 'ignore', '-c', BATCHES, JSON.stringify(cases)], {
    env: await environment(),
  })

  expect(cases.map(([hosts, serial]) => batchSizes(hosts, serial))).toEqual(JSON.parse(printed))
})

/**
 * For each inventory: the output of `ansible-inventory --list`, and the hosts with their connections and final values.
 * One process reads all inventories, because Ansible starts slowly.
 */
const HOSTS = `
import json, sys
from ansible.cli.inventory import InventoryCLI
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import connection_loader, init_plugin_loader
from ansible.template import Templar
from ansible.vars.manager import VariableManager
from ansible.constants import config
ROLES = {'etcd': {'etcd'}, 'control': {'masters', 'kube_control_plane'}, 'worker': {'nodes', 'kube_node'}}
cli = InventoryCLI(['ansible-inventory', '--list'])
cli.parse()
init_plugin_loader()
connection_loader.get('ssh', class_only=True)
def text(value):
    if isinstance(value, (bool, list, dict)): return json.dumps(value, separators=(',', ':'))
    return '' if value is None else str(value)
def described(host):
    known = cli.vm.get_vars(host=host)
    values = Templar(cli.loader, known).template(cli._get_host_variables(host))
    option = lambda name: config.get_config_value(name, plugin_type='connection', plugin_name='ssh', variables={**known, **values})
    return {
        'address': option('host'), 'port': option('port') or 22, 'user': option('remote_user') or 'root',
        'roles': [role for role, groups in ROLES.items() if groups & set(known['group_names'])],
        'variables': {name: text(value) for name, value in values.items()},
    }
found = []
for path in sys.argv[1:]:
    cli.loader = DataLoader()
    cli.inventory = InventoryManager(cli.loader, [path])
    cli.vm = VariableManager(cli.loader, cli.inventory)
    listed = cli.dump(cli.json_inventory(cli.inventory.groups['all']))
    found.append({'listed': listed, 'hosts': {host.name: described(host) for host in cli.inventory.get_hosts()}})
print(json.dumps(found))
`

describe('an inventory', () => {
  const names = readdirSync(INVENTORIES, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /\bhosts(\.\w+)?$/.test(name),
  )
  let ansible: readonly { readonly listed: string; readonly hosts: object }[]

  beforeAll(async () => {
    const args = ['-W', 'ignore', '-c', HOSTS, ...names.map((name) => join(INVENTORIES, name))]
    ansible = JSON.parse(await run('python3', args, { env: await environment() }))
  })

  async function hostsOf(inventory: string): Promise<object> {
    const hosts = (await readHosts(sshOptions.parse({ inventory }))).map((host) => {
      const { name, variables, address, port = 22, user = 'root', roles } = host
      const texts = Object.keys(variables).map((key) => [key, filledIn(`{{ ${key} }}`, host, key)])
      return [name, { address, port, user, roles, variables: Object.fromEntries(texts) }]
    })
    return Object.fromEntries(hosts)
  }

  it.each(names)(
    '%s has the same hosts and values as in Ansible, also after ansible-inventory --list',
    async (name) => {
      const { listed = '', hosts } = ansible[names.indexOf(name)] ?? {}

      expect(await hostsOf(join(INVENTORIES, name))).toEqual(hosts)
      expect(await hostsOf(join(await folderWith({ listed }), 'listed'))).toEqual(hosts)
    },
  )
})
