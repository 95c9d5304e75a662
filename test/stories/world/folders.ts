import type { App, Folder } from '../story.ts'

interface Mounted {
  readonly volumes: readonly object[]
  /** Those of the main container. */
  readonly mounts: readonly object[]
  readonly initContainers: readonly object[] | undefined
}

/** Returns the parts of a pod spec for the `folders` of an app. Beside them, it mounts its claim at /data. */
export function mountedBy({ name, folders = [] }: App, claims: readonly object[] = []): Mounted {
  const nameOf = (folder: Folder): string => `folder-${folders.indexOf(folder)}`
  const mountsOf = (test: (folder: Folder) => boolean): object[] =>
    folders.filter(test).map((one) => ({ name: nameOf(one), mountPath: one.at, readOnly: one.isReadOnly }))
  const sourceOf = ({ onNode }: Folder): object => (onNode ? { hostPath: { path: onNode } } : { emptyDir: {} })
  const before = [
    { name: 'prepare', image: name, volumeMounts: mountsOf(({ isPrepared }) => isPrepared === true) },
    { name: 'sidecar', image: name, volumeMounts: mountsOf(({ ofSidecar }) => !!ofSidecar), restartPolicy: 'Always' },
  ].filter(({ volumeMounts }) => volumeMounts.length > 0)
  return {
    volumes: [...folders.map((one) => ({ name: nameOf(one), ...sourceOf(one) })), ...claims],
    mounts: [...mountsOf(({ ofSidecar }) => !ofSidecar), ...claims.map(() => ({ name: 'data', mountPath: '/data' }))],
    initContainers: before.length > 0 ? before : undefined,
  }
}
