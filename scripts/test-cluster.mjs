// `npm run test:cluster` runs one good and one bad rollout on real kubelets. `--all` runs all tests in test/cluster.
// All other arguments go to vitest.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DISRUPTIVE_UPGRADE, ensureDnsmasq, ensureHaproxy, UPGRADE } from './programs/cluster-programs.mjs'
import { ensureControlPlane } from './programs/control-plane.mjs'
import { ensureCoreDns } from './programs/coredns.mjs'
import { installPackage } from './programs/installed-package.mjs'
import { ensureKarpenter } from './programs/karpenter.mjs'
import { ensureKubeadmPrograms, NEWEST_UPGRADE } from './programs/kubeadm/programs.mjs'
import { ensureLibvirt, ensureNodeDisk } from './programs/libvirt/libvirt.mjs'
import { ensureOperatorImage, ensurePostgresImage } from './programs/postgres-images.mjs'
import { runIsolated } from './real-cluster.mjs'

const DEFAULT_FILES = ['test/cluster/upgrade.test.ts', 'test/cluster/bad-kubelet.test.ts']
const KUBEADM_UPGRADES = {
  'test/cluster/kubeadm.test.ts': UPGRADE,
  'test/cluster/kubeadm-resize.test.ts': UPGRADE,
  'test/cluster/kubeadm-settings.test.ts': UPGRADE,
  'test/cluster/kubeadm-newest.test.ts': NEWEST_UPGRADE,
}
const MORE_PROGRAMS = {
  'test/cluster/blocked-overlay.test.ts': [ensureCoreDns],
  'test/cluster/cloudnative-pg.test.ts': [ensureOperatorImage, ensureDnsmasq],
  'test/cluster/karpenter.test.ts': [ensureControlPlane, ensureKarpenter],
  'test/cluster/large-packets.test.ts': [ensureCoreDns],
  'test/cluster/load-balancer.test.ts': [ensureHaproxy],
  'test/cluster/shared-volume.test.ts': [ensurePostgresImage],
  'test/cluster/singleton.test.ts': [ensurePostgresImage],
}
const LIBVIRT_FILE = 'test/cluster/libvirt.test.ts'
const OPTIONS = ['--no-file-parallelism', '--testTimeout=1200000', '--reporter=verbose', '--silent=false']

const args = process.argv.slice(2).map((arg) => (arg === '--all' ? 'test/cluster/' : arg))
const named = args.filter((arg) => arg.startsWith('test/'))
const folder = await mkdtemp(join(tmpdir(), 'noderoll-installed-'))
try {
  process.exitCode = await runIsolated(
    ['scripts/test.mjs', ...OPTIONS, ...(named.length > 0 ? [] : DEFAULT_FILES), ...args],
    named.every(
      (file) => [...DEFAULT_FILES, LIBVIRT_FILE].includes(file) || file in KUBEADM_UPGRADES || file in MORE_PROGRAMS,
    )
      ? [UPGRADE]
      : [UPGRADE, DISRUPTIVE_UPGRADE],
    async () => {
      for (const [file, installers] of Object.entries(MORE_PROGRAMS))
        if (named.some((path) => file.startsWith(path))) for (const install of installers) await install()
      const chosen = Object.entries(KUBEADM_UPGRADES).filter(([file]) => named.some((path) => file.startsWith(path)))
      const needsVms = named.some((path) => LIBVIRT_FILE.startsWith(path))
      if (needsVms) await ensureLibvirt().then(ensureNodeDisk)
      if (chosen.length === 0 && !needsVms) return
      for (const [, upgrade] of chosen) await ensureKubeadmPrograms(upgrade)
      process.env.NODEROLL_TEST_INSTALLED = await installPackage(folder)
    },
  )
} finally {
  await rm(folder, { recursive: true, force: true })
}
