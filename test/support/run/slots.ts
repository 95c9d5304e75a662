import type { ControlPlaneAccess } from '../kubernetes/control-plane.ts'

declare module 'vitest' {
  export interface ProvidedContext {
    /**
     * Test files send requests to this URL to start servers, such as Temporal. Undefined if `NODEROLL_TEST_PARTS=none`
     * disables these servers.
     */
    testBed: string | undefined
  }
}

export { SLOTS } from './ports.ts'

export interface SlotAccess {
  access: ControlPlaneAccess
  processes: { name: string; pid: number | undefined }[]
}
