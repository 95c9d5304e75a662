export { withoutPauses } from '../../src/core/time/pausable.ts'
