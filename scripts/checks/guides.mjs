import { problemsAt } from './files.mjs'
import { withoutCode } from './links.mjs'

/** The index is no guide: it also leads to the pages for contributors. */
const GUIDE = /^docs\/(recipes\/)?(?!README\.md)[^/]+\.md$/
const LINK_FOR_CONTRIBUTORS = /\]\(((?:\.\.?\/)*(?:docs\/)?(?:adr|contributors)(?:\/[^)]*)?)\)/g
const MOST_LIMITS = 5

export const name = 'rules for the guides of the manual'

/** @param {import('./files.mjs').ProjectFile[]} files */
export function problems(files) {
  const changelog = files.find(({ path }) => path === 'CHANGELOG.md')?.text ?? ''
  /** @type {string[]} */
  const released = changelog.match(/(?<=^## )\d+\.\d+\.\d+/gm) ?? []
  return files
    .filter(({ path }) => GUIDE.test(path))
    .map(({ path, text }) => ({ path, text: withoutCode(text) }))
    .flatMap((page) => [
      ...problemsAt(
        page,
        LINK_FOR_CONTRIBUTORS,
        ([, link]) => `${link}: this page is for contributors; explain it here, or link to docs/reference`,
      ),
      ...problemsAt(page, /(?<![\d.])\d+\.\d+\.\d+/g, ([version]) =>
        released.includes(version)
          ? `${version}: a guide names no version of noderoll; move this to the changelog`
          : null,
      ),
      ...problemsAt(page, /^## Limits\n((?!## ).*\n?)*/gm, ([section]) => {
        const count = section.match(/^[-*] /gm)?.length ?? 0
        return count > MOST_LIMITS
          ? `${count} limits: keep the ${MOST_LIMITS} likeliest, and move the others to docs/reference`
          : null
      }),
    ])
}
