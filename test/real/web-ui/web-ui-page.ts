import { join } from 'node:path'
import { type Browser, chromium, type Locator, type Page } from 'playwright-core'
import { ensureChromium } from '../../../scripts/programs/chromium.mjs'
import { waitUntil } from '../../support/wait.ts'

type Tab = 'timeline' | 'history' | 'user-metadata' | 'search-attributes'

const LONGEST_WAIT_MS = 40_000

/** Shows one workflow in Temporal's Web UI in a real browser. */
export class WebUiPage {
  private readonly browser: Browser
  private readonly page: Page
  private readonly url: string

  private constructor(browser: Browser, page: Page, url: string) {
    this.browser = browser
    this.page = page
    this.url = url
  }

  static async open(uiUrl: string, workflowId: string, runId: string): Promise<WebUiPage> {
    const browser = await chromium.launch({
      executablePath: await ensureChromium(),
      // Chromium's sandbox does not work for root or in containers. It is not needed, because the test opens only its
      // own pages.
      args: ['--no-sandbox', '--disable-dev-shm-usage'],
      timeout: LONGEST_WAIT_MS,
    })
    const page = await browser.newPage({ viewport: { width: 1366, height: 900 } })
    page.setDefaultTimeout(LONGEST_WAIT_MS)
    return new WebUiPage(
      browser,
      page,
      `${uiUrl}/namespaces/default/workflows/${encodeURIComponent(workflowId)}/${runId}`,
    )
  }

  async close(): Promise<void> {
    await this.browser.close()
  }

  /** Loads a tab, waits until the page contains all wanted texts, and returns the text of the page. */
  async look(tab: Tab, wanted: readonly string[]): Promise<string> {
    await this.page.goto(`${this.url}/${tab}`)
    let text = ''
    let loadedAt = Date.now()
    await waitUntil(
      async () => {
        // Only some versions of the Web UI write the state in capitals.
        text = (await this.text()).replace(/\w+(?= cluster-rollout\/)/, (state) => state.toUpperCase())
        // On a busy machine, the Web UI sometimes stays blank, or asks the user to reload it.
        const staysBlank = text.trim() === '' && Date.now() - loadedAt > LONGEST_WAIT_MS / 2
        if (staysBlank || text.includes('Try a refresh')) {
          await this.page.reload()
          loadedAt = Date.now()
        }
        return wanted.every((words) => text.includes(words))
      },
      { for: wanted.join(', '), timeoutMs: LONGEST_WAIT_MS, everyMs: 100 },
    ).catch(() => {
      const missing = wanted.filter((words) => !text.includes(words))
      throw new Error(`the tab ${tab} does not show «${missing.join('», «')}»; it shows:\n${text}`)
    })
    return text
  }

  /** Returns the rows of the table in the workflow's "current details". Each row is a list of cells. */
  async table(): Promise<string[][]> {
    const rows = await this.currentDetails().locator('table').first().getByRole('row').all()
    return await Promise.all(rows.map((row) => row.locator('th, td').allInnerTexts()))
  }

  /** Returns the text of the first event in the workflow's history that contains all `words`. */
  async event(...words: string[]): Promise<string> {
    let rows = this.page.getByRole('row')
    for (const hasText of words) rows = rows.filter({ hasText })
    return plain((await rows.first().allInnerTexts()).join(' '))
  }

  /** Saves a screenshot for the documentation, if NODEROLL_WEB_UI_PICTURES names a folder. */
  async picture(name: string, from: Locator = this.page.locator('body')): Promise<void> {
    const folder = process.env.NODEROLL_WEB_UI_PICTURES
    if (folder === undefined) return
    await from.evaluate((element) => element.scrollIntoView())
    await this.page.screenshot({ path: join(folder, name), animations: 'disabled' })
  }

  /** Returns how far below the top of the page the first advised command ends, in pixels. */
  async endOfFirstCommand(): Promise<number> {
    const box = await this.currentDetails().locator('code', { hasText: 'temporal workflow' }).first().boundingBox()
    return box === null ? Number.POSITIVE_INFINITY : box.y + box.height
  }

  heading(name: string): Locator {
    return this.page.getByRole('heading', { name })
  }

  private currentDetails() {
    return this.page.frameLocator('#user-metadata-current-details')
  }

  /** Returns the text of the page and its frames, because the Web UI shows workflow details in frames. */
  private async text(): Promise<string> {
    const texts = await Promise.all(
      // Treat a frame as empty if it cannot be read, because the page may be replacing it.
      this.page.frames().map((frame) =>
        frame
          .locator('body')
          .allInnerTexts()
          .catch(() => []),
      ),
    )
    return plain(texts.flat().join('\n'))
  }
}

/** Replaces each group of whitespace with one space. */
function plain(text: string): string {
  return text.replaceAll(/\s+/g, ' ').trim()
}
