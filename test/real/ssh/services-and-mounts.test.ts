import { expect, it } from 'vitest'
import { type HostState, lossesOfHost, offerOfHost, servicesOf } from '../../../src/core/offer/host-offer.ts'
import { deadline } from '../../support/deadline.ts'
import { addService } from '../../support/ssh/add-service.ts'
import { OneHost } from '../../support/ssh/one-host.ts'

const RUN = 'exec sleep infinity'
const PATIENT = { timeout: 90_000, interval: 500 }
const one = new OneHost()
const afterChange = (script: string): string => `if [ -e /etc/changed ]; then ${script}; fi; ${RUN}`
const read = (services: readonly string[] = []): Promise<HostState> =>
  one.machines.hostState('worker/w-1', services, deadline())
const oneshot = (name: string, afterwards: string, more = ''): string =>
  addService(name, `if [ -e /etc/changed ]; then ${afterwards}; fi`, `Type=oneshot\nRemainAfterExit=yes\n${more}`)
const wantedBy = (target: string): string => `[Install]\nWantedBy=\nWantedBy=${target}.target`
const addTarget = (name: string): string =>
  `printf '[Install]\\nWantedBy=multi-user.target' >/etc/systemd/system/${name}.target; systemctl -q --no-reload enable ${name}.target`
const EARLY = `[Unit]\nDefaultDependencies=no\n${wantedBy('sysinit')}`
const NEEDS_UFW = '[Unit]\nRequires=ufw.service\nAfter=ufw.service'

const HARMLESS = [
  oneshot('early', 'true', EARLY),
  oneshot('early-first-boot', 'true', `[Unit]\nConditionPathExists=!/etc/changed\n${EARLY}`),
  oneshot('finds-no-work', 'true', 'ExecCondition=/bin/test ! -e /etc/changed'),
  oneshot('needs-first-boot', 'true', '[Unit]\nRequires=first-boot.service\nAfter=first-boot.service'),
  oneshot('disables-itself', 'systemctl --no-reload disable disables-itself'),
  // cloud-init leaves its target out of each boot in which it has no work.
  addTarget('cloud-init'),
  oneshot('cloud-config', 'true', wantedBy('cloud-init')),
  oneshot('firewall', 'true'),
  oneshot('first-boot', 'true', '[Unit]\nConditionPathExists=!/etc/changed'),
  oneshot('network-wait-online', 'exit 1'),
  oneshot('console-setup', 'exit 1'),
  oneshot('one-time', 'exit 1'),
  addService('needed', RUN),
  addService('needs', RUN, '[Unit]\nRequires=needed.service'),
  addService('second-start', afterChange('mkdir /run/tried && exit 1'), 'Restart=on-failure'),
  addService('ends', afterChange('exit 0')),
  addService('hourly', afterChange('exit 0'), 'Restart=always\nRestartSec=1h'),
  addService('broken-before', 'exit 1'),
  addService('removed', RUN),
  addService('on-demand', RUN),
  "printf '[Socket]\\nListenStream=/run/demand\\n[Install]\\nWantedBy=sockets.target' >/etc/systemd/system/on-demand.socket",
  'systemctl -q --no-reload enable on-demand.socket; systemd-run -q --unit once sleep infinity',
  'mkdir /scratch; mount -t tmpfs tmpfs /scratch',
]
const LOST = [
  oneshot('ufw', 'exit 1', '[Unit]\nDefaultDependencies=no'),
  oneshot('wg-quick', 'true', NEEDS_UFW),
  oneshot('nftables', 'true', `${NEEDS_UFW}\n${EARLY}`),
  addTarget('zfs'),
  oneshot('zfs-mount', 'true', `${NEEDS_UFW}\n${wantedBy('zfs')}`),
  oneshot('iptables', 'true', '[Unit]\nAssertPathExists=!/etc/changed'),
  oneshot('in-cycle', 'true'),
  addService('old-name', afterChange('exit 1')),
  addService('fails', afterChange('exit 1')),
  addService('pauses', afterChange('exit 1'), 'Restart=always\nRestartSec=1h'),
  addService('loops', afterChange('sleep 3; exit 1'), 'Restart=always'),
  addService('hangs', RUN, 'TimeoutStartSec=1h\nExecStartPre=/bin/sh -c "[ ! -e /etc/changed ] || sleep 1h"'),
  addService('queued', RUN, '[Unit]\nAfter=hangs.service'),
  addService('by-hand', RUN),
  addService('skipped', RUN, '[Unit]\nConditionPathExists=!/etc/changed'),
  "mkdir /data; echo 'tmpfs /data/ tmpfs nofail 0 0' >/etc/fstab; mount /data",
  addService('needs-disk', RUN, '[Unit]\nRequiresMountsFor=/data'),
]

it('tells what a host has lost from what has ended, was broken before, or needs a second start', async () => {
  await one.sh([...HARMLESS, ...LOST, 'systemctl -q disable by-hand on-demand one-time needed'].join('\n'))
  const before = await read()
  const offer = offerOfHost(before)
  expect(before.notInBoot).toEqual([{ kind: 'service', name: 'by-hand.service' }])
  const lost = async (): Promise<string[]> =>
    lossesOfHost(offer, await read(servicesOf(offer)))
      .map(({ name }) => name.replace('.service', ''))
      .sort()
  expect(offer.services).toEqual(expect.arrayContaining(['second-start.service', 'ends.service', 'on-demand.service']))
  expect(offer.oneshots).toEqual(expect.arrayContaining(['cloud-config.service', 'early-first-boot.service']))
  expect(offer.services).not.toContain('once.service')

  await one.sh('systemctl stop by-hand ends firewall')
  expect(await lost()).toEqual([])

  await one.sh('touch /etc/changed; rm /etc/systemd/system/removed.service; sed -i s/nofail/nofail,bad/ /etc/fstab')
  await one.sh(`cd /etc/systemd/system; systemctl -q disable old-name; mv old-name.service new-name.service
    ln -s new-name.service old-name.service; systemctl -q enable new-name
    systemctl -q disable cloud-init.target; printf '[Unit]\\nBefore=sysinit.target\\n' >>in-cycle.service`)
  await one.machines.reboot('worker/w-1', offer.bootId, deadline()).catch(() => undefined)
  const oneshots = 'in-cycle iptables nftables ufw wg-quick zfs-mount'
  const others = '/data by-hand fails hangs loops needs-disk old-name pauses queued skipped'
  await expect.poll(lost, PATIENT).toEqual(`${oneshots} ${others}`.split(' ').sort())
})

it('finds the disks that a boot does not mount', async () => {
  const unit = (name: string): string =>
    `printf '[Mount]\\nWhat=tmpfs\\nWhere=/${name}\\nType=tmpfs\\n[Install]\\nWantedBy=local-fs.target' >/etc/systemd/system/${name}.mount`
  await one.sh(`mkdir /listed /manual; printf 'tmpfs /listed/ tmpfs defaults 0 0\\ntmpfs /manual tmpfs noauto 0 0\\n' >/etc/fstab
    mount /listed; mount /manual; ${unit('enabled')}; ${unit('started')}
    systemctl -q enable --now enabled.mount; systemctl start started.mount`)

  const mounts = (await read()).notInBoot.filter(({ kind }) => kind === 'mount')

  expect(mounts.map(({ name }) => name).sort()).toEqual(['/manual', '/started'])
})
