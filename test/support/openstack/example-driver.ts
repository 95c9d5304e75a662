import { fileURLToPath } from 'node:url'

export const OPENSTACK_DRIVER = fileURLToPath(new URL('../../../examples/openstack/driver.mjs', import.meta.url))
export const CREDENTIAL = { id: 'noderoll', secret: 'secret-of-the-credential' }

export function loginAt(url: string): Record<string, string> {
  return {
    NODEROLL_PROGRAM_OS_AUTH_URL: `${url}/v3`,
    NODEROLL_PROGRAM_OS_APPLICATION_CREDENTIAL_ID: CREDENTIAL.id,
    NODEROLL_PROGRAM_OS_APPLICATION_CREDENTIAL_SECRET: CREDENTIAL.secret,
  }
}
