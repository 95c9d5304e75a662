import type { SimulatedHost } from '../../simulation/hosts/simulated-hosts.ts'
import { blockOverlay, unblockOverlay } from '../../test/support/cluster/overlay.ts'
import { muteHostService } from '../bad-changes/host-faults.ts'
import { folderOf } from '../databases/objects.ts'
import { PAIR } from './loop-cluster.ts'

export interface Fault {
  /** A reboot follows. */
  readonly cause: (host: SimulatedHost) => Promise<unknown>
  /** Needs no reboot. */
  readonly repair: (host: SimulatedHost) => Promise<unknown>
}

const UNIT = '/etc/systemd/system/host-service.service'
const DATA = folderOf(PAIR)

/** After each of these faults, the Node is Ready. */
export const FAULTS = {
  network: { cause: blockOverlay, repair: unblockOverlay },
  daemonset: {
    cause: (host) => host.run(`cp ${UNIT} /srv/unit`).then(() => muteHostService(host)),
    repair: (host) => host.run(`cp /srv/unit ${UNIT} && systemctl daemon-reload && systemctl restart host-service`),
  },
  // A disk that no longer mounts leaves an empty folder, which belongs to root.
  disk: {
    cause: (host) => host.run(`mv ${DATA} /srv/disk && mkdir ${DATA}`),
    repair: (host) => host.run(`rmdir ${DATA} && mv /srv/disk ${DATA}`),
  },
} as const satisfies Record<string, Fault>
