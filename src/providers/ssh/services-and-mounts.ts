import type { HostState, ServiceState } from '../../core/offer/host-offer.ts'
import { printableLine } from '../../core/text/printable.ts'
import { propertiesIn } from './host-state.ts'

/** Arguments: services. Without any, it prints the active ones. It touches no file system, because a dead one hangs. */
export const SERVICES_AND_MOUNTS = `
export LC_ALL=C TZ=UTC
echo "Boot=$(cat /proc/sys/kernel/random/boot_id)"
echo "Now=$(date +%s)"
systemctl list-units --plain --no-legend --full --type=target,service | awk '{ up = up " " $1 } END { print "Up=" up }'
mounts=$(findmnt -rno TARGET,FSTYPE,SOURCE)
printf '%s\\n' "$mounts" | sed 's/^/mounted /'
{ findmnt --fstab -rno TARGET || :; sed -n 's/^Where=//p' /etc/systemd/system/*.mount || :; } 2>/dev/null | sed 's/^/configured /'
{
  findmnt --fstab -rno TARGET,OPTIONS | awk '!/[ ,]noauto(,|$)/ || /x-systemd.automount/ { print $1 }' || :
  for units in /etc/systemd/system /usr/lib/systemd/system /run/systemd/generator*; do
    sed -n 's/^Where=//p' $units/*.wants/*mount $units/*.requires/*mount || :
  done
} 2>/dev/null | sed 's/^/boots /'
echo
if [ $# = 0 ]; then set -- --state=running,exited '*.service'; else set -- -- "$@"; fi
systemctl show -p Id,Names,LoadState,ActiveState,SubState,Result,UnitFileState,Transient,TriggeredBy,WantedBy,RequiredBy,BoundBy,BusName,Job,NRestarts,ExecMainStartTimestamp,ConditionResult,AssertResult,ConditionTimestampMonotonic "$@"
`

/** After a crash, a service must run for this long. */
const STEADY_SECONDS = 10
const OF_LOGIN = /^(user|.*getty)@/
/** These fail in many boots of a healthy host, for example because a port has no cable, or the console has no font. */
const OFTEN_FAILS = /-wait-online[.@]|^(console|keyboard)-setup[.]/
/** The kubelet, container runtimes, storage drivers and people mount and unmount disks here. */
const COMES_AND_GOES =
  /^\/(run|media|tmp|snap|var\/(lib\/[^/]+|snap)\/[^/]+)\/|\/(pods|plugins|kubelet|containerd|docker|\.zfs)\//
const DISK = /^\/dev\/(?!loop|sr\d)/

type Unit = Readonly<Partial<Record<string, string>>>

interface Mount {
  readonly name: string
  readonly mustReturn: boolean
  readonly isInBoot: boolean
}

export function hostStateIn(output: string, asked: readonly string[] = []): HostState {
  const [head = '', ...texts] = output.split('\n\n')
  const { Boot = '', Now, Up = '' } = propertiesIn(head)
  // A boot can rightly leave out a whole target, as cloud-init does with its own.
  const ofThisBoot = ['multi-user.target', ...Up.trim().split(' ')]
  const units = texts.map(propertiesIn).filter(isLasting)
  const services = units.flatMap((unit) =>
    namesOf(unit, asked).map((name) => [name, stateOf(unit, Number(Now), ofThisBoot)] as const),
  )
  const mounts = mountsIn(head)
  return {
    bootId: Boot,
    services: new Map(services),
    mounts: new Map(mounts.map(({ name, mustReturn }) => [name, mustReturn])),
    notInBoot: [
      ...units.filter(runsOnlyByHand).map(({ Id = '' }) => ({ kind: 'service', name: printableLine(Id) }) as const),
      ...mounts.filter((one) => one.mustReturn && !one.isInBoot).map(({ name }) => ({ kind: 'mount', name }) as const),
    ],
  }
}

/** After an update, the name of a service can be an alias. systemd quotes each name that has a backslash. */
function namesOf({ Id = '', Names = '' }: Unit, asked: readonly string[]): string[] {
  const aliases = Names.replaceAll('"', '').replaceAll('\\\\', '\\').split(' ')
  return [printableLine(Id), ...aliases.filter((name) => asked.includes(name))]
}

function runsOnlyByHand(unit: Unit): boolean {
  const hasStarter = unit.TriggeredBy || unit.BusName || unit.WantedBy || unit.RequiredBy || unit.BoundBy
  return unit.SubState === 'running' && unit.UnitFileState === 'disabled' && !hasStarter
}

function isLasting({ Id, Transient, TriggeredBy = '' }: Unit): boolean {
  return Id !== undefined && !OF_LOGIN.test(Id) && Transient !== 'yes' && !/\.timer\b/.test(TriggeredBy)
}

function stateOf(unit: Unit, nowSeconds: number, ofThisBoot: readonly string[]): ServiceState {
  const { LoadState, ActiveState, SubState = '' } = unit
  if (LoadState === 'not-found' || LoadState === 'masked') return 'idle'
  if (SubState === 'running') return hasJustRestarted(unit, nowSeconds) ? 'restarted' : 'running'
  if (SubState === 'exited' && unit.UnitFileState === 'enabled' && !OFTEN_FAILS.test(unit.Id ?? '')) return 'finished'
  if (ActiveState === 'failed') return 'failed'
  if (SubState.includes('auto-restart')) return unit.Result === 'success' ? 'idle' : 'failed'
  if (ActiveState === 'activating' || Number(unit.Job) > 0) return 'starting'
  return stateOfInactive(unit, ofThisBoot)
}

function stateOfInactive(unit: Unit, ofThisBoot: readonly string[]): ServiceState {
  const { ActiveState } = unit
  const wasTried = ActiveState !== 'inactive' || unit.ConditionTimestampMonotonic !== '0'
  if (wasTried && ActiveState === 'inactive' && unit.ConditionResult === 'no') return 'skipped'
  if (wasTried && ActiveState === 'inactive' && unit.AssertResult === 'no') return 'notStarted'
  const belongsToBoot = `${unit.WantedBy} ${unit.RequiredBy}`.split(' ').some((one) => one && ofThisBoot.includes(one))
  const wasStartedByHand = unit.UnitFileState === 'disabled' && !unit.TriggeredBy && !unit.BusName
  return !wasTried && (belongsToBoot || wasStartedByHand) ? 'notStarted' : 'idle'
}

function hasJustRestarted({ NRestarts, ExecMainStartTimestamp = '' }: Unit, nowSeconds: number): boolean {
  const [, day, time] = ExecMainStartTimestamp.split(' ')
  // The clock can jump back after a boot.
  return Number(NRestarts) > 0 && Math.abs(nowSeconds - Date.parse(`${day}T${time}Z`) / 1000) < STEADY_SECONDS
}

function mountsIn(text: string): Mount[] {
  const configured = [...text.matchAll(/^configured (.+?)\/*$/gm)].map(([, path]) => path)
  const inBoot = ['/', '/usr', ...[...text.matchAll(/^boots (.+?)\/*$/gm)].map(([, path]) => path)]
  return [...text.matchAll(/^mounted (\S+) (\S+) ?(.*)/gm)].map(([, path = '', type = '', source = '']) => {
    // Each update of a snap has another mount point.
    const isConfigured = configured.includes(path) && !/squashfs|snapfuse/.test(type)
    const isDisk = (DISK.test(source) || type === 'zfs') && !COMES_AND_GOES.test(path)
    // ZFS mounts its datasets, and programs such as the kubelet bind their folder to itself.
    const isInBoot = inBoot.includes(path) || type === 'zfs' || source.endsWith(`[${path}]`)
    return { name: printableLine(path), mustReturn: isConfigured || isDisk, isInBoot }
  })
}
