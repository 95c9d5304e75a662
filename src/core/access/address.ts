/** Normalizes an address, for example to `https://10.0.0.5:443`. Returns null if it has a path or other parts. */
export function plainAddress(text: string): string | null {
  // `URL` is not strict enough, because it reads a backslash as a slash.
  const found = /^(https?):\/\/([a-z\d_.-]+|\[[a-f\d:.]+\])(?::(\d{1,5}|\*))?\/?$/i.exec(text)
  if (found === null) return null
  const [, scheme = '', host = '', port] = found
  const usual = scheme.toLowerCase() === 'https' ? '443' : '80'
  return `${scheme}://${host}:${port ?? usual}`.toLowerCase()
}

/** True if the text is one address with only scheme, host and port. The port `*` is not accepted. */
export function isPlainAddress(text: string): boolean {
  return plainAddress(text)?.endsWith('*') === false
}

/** An address in the access file with the port `*` matches every port of that host. */
export function isSameAddress(address: string, listed: string): boolean {
  const [one, other] = [plainAddress(address), plainAddress(listed)]
  // An address with a path, such as an API server behind a gateway, matches only the identical address.
  if (one === null || other === null) return address.replace(/\/$/, '') === listed.replace(/\/$/, '')
  return one === other || (other.endsWith(':*') && one.replace(/\d+$/, '*') === other)
}

/** `hostname` has the form of a URL, with brackets around an IPv6 address. */
export function isLoopback(hostname: string): boolean {
  return /^(localhost|\[::1\]|127(\.\d+){3})$/.test(hostname)
}
