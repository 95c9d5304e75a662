import { afterAll, beforeAll, expect, it } from 'vitest'
import { onPath } from '../../../scripts/cache.mjs'
import { ProgramMachines } from '../../../src/providers/program/machines.ts'
import { deadline } from '../../support/deadline.ts'
import { compiledDriver } from '../../support/libvirt/drivers.ts'
import { TestHypervisor } from '../../support/libvirt/hypervisor.ts'

const hypervisor = new TestHypervisor()
const { folder } = hypervisor

// Both servers listen in the network of the hypervisor. The jump host is slow, and drops each login after the tenth.
beforeAll(async () => {
  await hypervisor.start()
  const inNetwork = `nsenter -n -t ${(await hypervisor.read('pid')).trim()}`
  const slowly = `-o AuthorizedKeysFile=none -o AuthorizedKeysCommandUser=root -o 'AuthorizedKeysCommand=/bin/sh ${await hypervisor.file('keys', `sleep 0.5; cat ${folder}/key.pub`)}'`
  const sshd = `nsenter -n -t 1 /usr/sbin/sshd -f ${folder}/sshd_config -o ListenAddress=127.0.0.1`
  await hypervisor.run(
    'sh',
    '-c',
    `nsenter -n -t 1 ip link set lo up && ${sshd} -p 2201 -o MaxStartups=10 ${slowly} && ${sshd} -p 2202 -o MaxStartups=100`,
  )
  const shared = [
    'HostName 127.0.0.1',
    'User ops',
    'HostKeyAlias kvm.invalid',
    `IdentityFile ${folder}/key`,
    `UserKnownHostsFile ${folder}/known_hosts`,
  ]
  await hypervisor.file('config', ['Host kvm-*', 'ProxyJump jump:2201', 'Port 2202', 'Host *', ...shared].join('\n'))
  await hypervisor.file('ssh', `#!/bin/sh\nexec ${inNetwork} ${onPath(['ssh'])} -F ${folder}/config "$@"\n`)
})
afterAll(() => hypervisor.stop())

it.each([
  [6, 3],
  [1, 16],
])('a jump host drops no login of %d reads on %d hypervisors', async (reads, length) => {
  const targets = Array.from({ length }, (_, at) => `qemu+ssh://kvm-${at}/system`)
  const machines = new ProgramMachines(
    { program: await compiledDriver(hypervisor), targets },
    { PATH: `${folder}:${process.env.PATH}` },
  )

  const listings = await Promise.all(Array.from({ length: reads }, () => machines.list(deadline())))

  expect(listings).toEqual(Array(reads).fill({ machines: [], groups: [] }))
})
