import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parseAllDocuments } from 'yaml'
import type { KubeObject } from '../../../simulation/kube-api.ts'
import type { Chart, Installation } from './installation.ts'

const MANAGER = '--field-manager=argocd-controller'

/** Syncs an application as Argo CD 3.5 does, with automatic pruning. The sources are files of argoproj/argo-cd. */
export class ArgoCd {
  readonly #installation: Installation
  #tracked: readonly KubeObject[] = []

  constructor(installation: Installation) {
    this.#installation = installation
  }

  /** Argo CD renders a chart without the cluster (util/helm/cmd.go). Self-healing is another sync. */
  async sync(chart: Chart, ...values: string[]): Promise<void> {
    const text = await this.#installation.with(chart, 4, 'template', ...values)
    const rendered = parseAllDocuments(text).flatMap((document): KubeObject[] => document.toJS() ?? [])
    // The default settings exclude this kind (manifests/base/config/argocd-cm.yaml).
    const objects = rendered.filter(({ kind }) => kind !== 'Lease')
    // Argo CD deletes a hook before each sync (gitops-engine/pkg/sync/hook/delete_policy.go).
    await this.#kubectl(
      objects.filter((one) => annotationOf(one, 'helm.sh/hook') !== ''),
      'delete',
      '--ignore-not-found',
    )
    // Source: `shouldUseServerSideApply` in gitops-engine/pkg/sync/sync_context.go.
    const onServer = objects.filter((one) => hasOption(one, 'ServerSideApply=true'))
    await this.#kubectl(onServer, 'apply', MANAGER, '--server-side', '--force-conflicts')
    await this.#kubectl(
      objects.filter((one) => !onServer.includes(one)),
      'apply',
      MANAGER,
    )
    // Source: `pruneObject` in the same file.
    const extraneous = this.#tracked.filter((old) => !objects.some((one) => idOf(one) === idOf(old)))
    const kept = extraneous.filter((one) => hasOption(one, 'Prune=false'))
    await this.#kubectl(
      extraneous.filter((one) => !kept.includes(one)),
      'delete',
      '--wait=false',
    )
    this.#tracked = [...objects, ...kept]
  }

  /** Source: `shouldBeDeleted` in controller/appcontroller.go. */
  async deleteApplication(): Promise<void> {
    const isKept = (one: KubeObject) =>
      hasOption(one, 'Delete=false') || annotationOf(one, 'helm.sh/resource-policy') === 'keep'
    await this.#kubectl(
      this.#tracked.filter((one) => !isKept(one)),
      'delete',
      '--wait=false',
    )
  }

  async #kubectl(items: readonly KubeObject[], ...args: string[]): Promise<void> {
    if (items.length === 0) return
    const file = join(this.#installation.folder, 'objects.json')
    await writeFile(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
    await this.#installation.kubectl(...args, '-f', file)
  }
}

function idOf({ kind, metadata }: KubeObject): string {
  return `${kind}/${metadata.namespace}/${metadata.name}`
}

function annotationOf({ metadata }: KubeObject, key: string): string {
  return metadata.annotations?.[key] ?? ''
}

function hasOption(object: KubeObject, option: string): boolean {
  return annotationOf(object, 'argocd.argoproj.io/sync-options').split(',').includes(option)
}
