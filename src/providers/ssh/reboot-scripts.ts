import type { RebootSignal } from '../../core/model/machine.ts'
import { printableLine } from '../../core/text/printable.ts'
import { UNSUPPORTED } from './host-scripts.ts'
import { KERNELS, kernelSignalIn } from './kernels.ts'

/** Argument: the boot id to end. The shutdown can kill this script, so only `UNSUPPORTED` proves a refusal. */
export const REBOOT = `
[ "$(cat /proc/sys/kernel/random/boot_id)" = "$1" ] || exit 0
[ "$(systemctl is-system-running)" != stopping ] || exit 0
# systemd drops requests while it executes itself again, so one failure proves nothing.
for _ in first again; do
  said=$(systemctl reboot 2>&1) && exit 0
  case $(systemctl is-system-running) in running|degraded) ;; *) echo "$said" >&2; exit 1; esac
done
echo "$said" >&2
exit ${UNSUPPORTED}
`

/**
 * Asks each tool that the host has, and prints one line for each: `yes`, `no` or `unknown TOOL`. A missing file means
 * `no` only if a kernel hook would create it. needs-restarting also ends with code 1 after an error. On Debian,
 * dnf knows no installed package, and would always answer `no`. Flatcar has only update_engine_client.
 * needrestart knows nothing of a pinned kernel, and checks no kernel in a container. Its lines begin with its name.
 */
export const REBOOT_SIGNAL = `
export LC_ALL=C
${KERNELS}
has() { command -v "$1" >/dev/null; }
ask() { code=0; said=$(timeout -k 1 60 "$@" 2>&1 </dev/null) || code=$?; }
hint() { case $code:$said in 1:*'Reboot is required'*) echo yes;; 0:*) echo no;; *) echo unknown "$@"; esac; }
if [ -e /var/run/reboot-required ] || [ -e /var/run/reboot-needed ]; then echo yes; exit 0; fi
if grep -qs reboot-required /etc/kernel/postinst.d/*; then echo no; fi
if [ -z "$pinned" ] && has needrestart; then
  ask needrestart -b -k
  case $code:$said in
    *'NEEDRESTART-KSTA: '[23]*) echo needrestart yes;;
    *'NEEDRESTART-KSTA: 1'*) echo needrestart no;;
    *NEEDRESTART-KSTA*|[1-9]*) echo needrestart unknown
  esac
fi
if has update_engine_client; then
  ask update_engine_client -status
  case $said in *=UPDATE_STATUS_UPDATED_NEED_REBOOT*) echo yes;; *CURRENT_OP=*) echo no;; *) echo unknown update_engine_client; esac
fi
if has zypper; then
  ask zypper needs-rebooting
  case $code in 102) echo yes;; 0) echo no;; *) echo unknown zypper; esac
elif has needs-restarting; then
  ask needs-restarting -r
  hint needs-restarting
elif has dnf && [ ! -s /var/lib/dpkg/status ]; then
  ask dnf needs-restarting -r
  case $said in *'No such command'*|*'Unknown argument'*) ;; *) hint dnf needs-restarting; esac
fi
`

export function rebootSignalIn(output: string): RebootSignal {
  const lines = output.split('\n')
  const kernel = kernelSignalIn(lines)
  if (kernel?.kind === 'yes') return kernel
  // needrestart also compares kernels of different flavours, so its answer counts only if noderoll has none.
  const said = /^needrestart (.*)/m.exec(output)?.[1]
  const needrestart = said && (kernel?.kind ?? said)
  if (lines.includes('yes') || needrestart === 'yes') return { kind: 'yes' }
  const tool = needrestart === 'unknown' ? 'needrestart' : /^unknown (.*)/m.exec(output)?.[1]
  if (tool !== undefined) return { kind: 'unknown', why: `${printableLine(tool)} gave no answer; fix this program` }
  if (lines.includes('no') || needrestart === 'no') return { kind: 'no' }
  if (kernel !== null) return { kind: 'no', isOnlyOfKernel: true }
  const remedy = 'with dnf, install dnf-plugins-core or dnf5-plugins; otherwise, reboot the host after each update'
  return { kind: 'unknown', why: `no program reports it, and /boot lacks the running kernel; ${remedy}` }
}
