import type { ControlPlane } from '../ports/etcd.js'
import type { Machines } from '../ports/machines.js'
import { azureVm } from './azure-vm/provider.js'
import { azureVmss } from './azure-vmss/provider.js'
import { cloudStack } from './cloudstack/provider.js'
import { etcd, etcdApiServer, etcdMetrics, etcdOverSsh } from './etcd/provider.js'
import { program } from './program/provider.js'
import type { Providers } from './provider.js'
import { simulatedControlPlane, simulatedMachines } from './simulated/provider.js'
import { loadShells, ssh } from './ssh/provider.js'

/** All providers, by the section of a spec that names them. `noderoll init` tries them in this order. */
export const PROVIDERS = {
  machines: {
    'azure-vm': azureVm,
    'azure-vmss': azureVmss,
    cloudstack: cloudStack,
    simulated: simulatedMachines,
    ssh,
    program,
  },
  etcd: {
    etcd,
    'etcd-metrics': etcdMetrics,
    'etcd-api-server': etcdApiServer,
    simulated: simulatedControlPlane,
    ssh: etcdOverSsh(loadShells),
  },
}

export const MACHINES: Providers<Machines> = PROVIDERS.machines
export const CONTROL_PLANES: Providers<ControlPlane> = PROVIDERS.etcd
