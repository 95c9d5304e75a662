const ADDRESS = /^(https?):\/\/(\w[\w.-]*|\[[\da-f:]+\])(:\d{1,5})?((?:\/[\w.-]+)*)\/?$/i

/** Like govc, accepts a bare host name. A user name and a password can contain `@`, so the last one ends the login. */
export function vsphereAddress(text: string): string | null {
  const [, scheme = 'https://', rest = ''] = /^(\w+:\/\/)?(?:.*@)?(.*)$/s.exec(text.trim()) ?? []
  return apiAddress(scheme + rest, '/sdk')
}

export function hetznerAddress(text: string): string | null {
  return apiAddress(text.trim(), '/v1')
}

function apiAddress(text: string, usualPath: string): string | null {
  const [, scheme, host = '', port = '', path] = ADDRESS.exec(text) ?? []
  const isEncrypted = scheme?.toLowerCase() === 'https'
  const staysOnThisComputer = ['127.0.0.1', 'localhost', '[::1]'].includes(host)
  if (!isEncrypted && !staysOnThisComputer) return null
  const origin = `${scheme}://${host}${isEncrypted && port === ':443' ? '' : port}`
  return origin.toLowerCase() + (path || usualPath)
}
