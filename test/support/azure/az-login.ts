import { chmod } from 'node:fs/promises'
import { join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import type { ArmFaultEffect } from '../../../simulation/arm/arm-faults.ts'
import { folderWith } from '../ssh/folder-with.ts'

const MFA_CLAIMS = btoa(JSON.stringify({ access_token: { acrs: { essential: true, values: ['p1'] } } }))
const TENANT = '00000000-0000-0000-0000-00000000000a'
export const MFA_LOGIN = `az login --tenant ${TENANT} --claims-challenge ${MFA_CLAIMS} --scope https://management.azure.com/.default`

/** Azure lets a login without MFA read, and challenges its changes (https://github.com/Azure/azure-dev/issues/5425). */
export function challenge(claims = MFA_CLAIMS, message = 'The login is not sufficient.'): ArmFaultEffect {
  const headers = { 'www-authenticate': `Bearer realm="", error="insufficient_claims", claims="${claims}"` }
  return { kind: 'answer', status: 401, error: { code: 'RequestDisallowedByAzure', message }, headers }
}

export function tokenWith(claims: object): string {
  return `header.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.signature`
}

/** Makes new Azure clients of this test get their token from a stand-in for `az`. */
export async function useAzLogin(token = tokenWith({ tid: TENANT })): Promise<void> {
  const folder = await folderWith({ az: `#!/bin/sh\necho '{"accessToken": "${token}", "expires_on": 4000000000}'\n` })
  await chmod(join(folder, 'az'), 0o700)
  vi.stubEnv('AZURE_TOKEN_CREDENTIALS', 'AzureCliCredential').stubEnv('PATH', `${folder}:${process.env.PATH}`)
  onTestFinished(() => void vi.unstubAllEnvs())
}
