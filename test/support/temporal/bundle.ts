import { fromTestBed } from '../run/test-bed.ts'
import { type BundleAccess, makeBundle } from './make-bundle.ts'

let bundle: Promise<BundleAccess> | undefined

/** Returns the bundled workflow code. All test files share one bundle, because bundling takes several seconds. */
export function workflowBundle(): Promise<BundleAccess> {
  bundle ??= fromTestBed<BundleAccess>('workflow-bundle').then((shared) => shared ?? makeBundle())
  return bundle
}
