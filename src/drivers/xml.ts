import { DOMParser, type Element, XMLSerializer } from '@xmldom/xmldom'

/** Returns the top elements of one or several documents. */
export function parseAll(xml: string): Element[] {
  const parser = new DOMParser({ normalizeLineEndings: (text) => text })
  return [...(parser.parseFromString(`<all>${xml}</all>`, 'text/xml').documentElement?.children ?? [])]
}

export function toXml(element: Element): string {
  // libvirt would read a plain carriage return as a line feed.
  return new XMLSerializer().serializeToString(element).replaceAll('\r', '&#13;')
}

/** Finds elements by a path such as `devices/disk`. `*` stands for each name. */
export function all(from: Element | undefined, path: string): Element[] {
  let found = from === undefined ? [] : [from]
  for (const name of path.split('/'))
    found = found.flatMap(({ children }) => [...children].filter(({ tagName }) => name === '*' || tagName === name))
  return found
}

export function has(from: Element | undefined, path: string): boolean {
  return all(from, path).length > 0
}

/** Returns the text or an attribute of the first element at this path. */
export function textAt(from: Element | undefined, path: string, attribute?: string): string | null {
  const [element] = all(from, path)
  return (attribute === undefined ? element?.textContent : element?.getAttribute(attribute)) ?? null
}
