import type { ApiObject } from '../objects/api-object.ts'
import { defineResource, type FieldProblem } from '../objects/resource.ts'
import type { NodeSelectorTerm } from './pod-spec.ts'

/**
 * Describes a volume that is attached to a node. Tests create and delete these objects, because the simulation has no
 * volume controller.
 */
interface VolumeAttachment extends ApiObject {
  readonly spec: {
    readonly attacher?: string
    readonly nodeName?: string
    readonly source?: { readonly persistentVolumeName?: string; readonly inlineVolumeSpec?: object }
  }
  readonly status: { readonly attached: boolean }
}

const NO_NODE_NAME: FieldProblem = {
  reason: 'FieldValueInvalid',
  field: 'spec.nodeName',
  message: 'Invalid value: "": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters',
}

export const VOLUME_ATTACHMENTS = defineResource<VolumeAttachment>({
  group: 'storage.k8s.io',
  kind: 'VolumeAttachment',
  namespaced: false,
  hasStatus: true,
  complete: (object, stored) => ({
    ...object,
    spec: object.spec ?? {},
    status: stored === null ? { attached: false } : { ...object.status, attached: object.status?.attached },
  }),
  problems({ spec: { attacher, nodeName, source } }) {
    const named = [source?.persistentVolumeName, source?.inlineVolumeSpec].filter(Boolean)
    return [
      ...(attacher ? [] : [required('spec.attacher', '')]),
      ...(nodeName ? [] : [NO_NODE_NAME]),
      ...(named.length === 1
        ? []
        : [required('spec.source', 'must specify exactly one of inlineVolumeSpec and persistentVolumeName')]),
    ]
  },
})

/** Tests create these objects, because the simulated kubelets have no CSI drivers. */
interface CsiNode extends ApiObject {
  readonly spec: {
    readonly drivers?: readonly { readonly name: string; readonly allocatable?: { readonly count?: number } }[] | null
  }
}

export const CSI_NODES = defineResource<CsiNode>({ group: 'storage.k8s.io', kind: 'CSINode', namespaced: false })

interface Volume extends ApiObject {
  readonly spec: {
    readonly csi?: { readonly driver: string; readonly volumeHandle: string }
    readonly capacity?: { readonly storage?: string }
    readonly accessModes?: readonly string[]
    readonly nodeAffinity?: { readonly required?: { readonly nodeSelectorTerms: readonly NodeSelectorTerm[] } }
  }
  readonly status: { readonly phase: string }
}

export const VOLUMES = defineResource<Volume>({
  group: '',
  kind: 'PersistentVolume',
  namespaced: false,
  shortNames: ['pv'],
  hasStatus: true,
  complete: (object, stored) => ({
    ...object,
    spec: { persistentVolumeReclaimPolicy: 'Retain', volumeMode: 'Filesystem', ...object.spec },
    status: stored === null ? { phase: 'Pending' } : object.status,
  }),
  problems: ({ spec: { accessModes = [], capacity } }) => [
    ...(accessModes.length > 0 ? [] : [required('spec.accessModes', '')]),
    ...(capacity?.storage ? [] : [required('spec.capacity', '')]),
  ],
})

interface Claim extends ApiObject {
  readonly spec: {
    readonly accessModes?: readonly string[]
    readonly resources?: { readonly requests?: { readonly storage?: string } }
    readonly volumeName?: string
    readonly volumeMode?: string
  }
  readonly status: { readonly phase: string }
}

export const CLAIMS = defineResource<Claim>({
  group: '',
  kind: 'PersistentVolumeClaim',
  namespaced: true,
  shortNames: ['pvc'],
  hasStatus: true,
  complete: (object, stored) => ({
    ...object,
    spec: { volumeMode: 'Filesystem', ...object.spec },
    status: stored === null ? { phase: 'Pending' } : object.status,
  }),
  problems: ({ spec: { accessModes = [], resources } }) => [
    ...(accessModes.length > 0 ? [] : [required('spec.accessModes', 'at least 1 access mode is required')]),
    ...(resources?.requests?.storage ? [] : [required('spec.resources[storage]', '')]),
  ],
})

function required(field: string, message: string): FieldProblem {
  return {
    reason: 'FieldValueRequired',
    field,
    message: `Required value${message === '' ? '' : ': '}${message}`,
  }
}
