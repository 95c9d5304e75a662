import { join } from 'node:path'
import { type Browser, chromium, type Page } from 'playwright-core'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { ensureChromium } from '../../../scripts/programs/chromium.mjs'
import { reportHtml } from '../../../src/cli/report/html.ts'
import { longReport } from '../../support/long-report.ts'

let browser: Browser
let page: Page
/** Requests, and messages such as a resource that the policy of the page has blocked. */
const noise: string[] = []

beforeAll(async () => {
  browser = await chromium.launch({ executablePath: await ensureChromium(), args: ['--disable-dev-shm-usage'] })
  page = await browser.newPage({ viewport: { width: 1280, height: 1100 }, offline: true })
  page.setDefaultTimeout(120_000)
  page.on('request', (request) => noise.push(request.url()))
  page.on('console', (message) => noise.push(message.text()))
})
afterAll(() => browser?.close())

it('the report keeps the steps of 300 nodes visible between days of waiting', async () => {
  await page.setContent(reportHtml(longReport()))
  const pictures = process.env.NODEROLL_WEB_UI_PICTURES
  if (pictures) await page.screenshot({ path: join(pictures, 'report.png') })

  const nodes = page.locator('.node')
  expect(await nodes.count()).toBe(300)
  const drainOf = (index: number, column: string) => nodes.nth(index).locator(`${column} .drain`).boundingBox()
  expect((await drainOf(11, '.lane'))?.width).toBeGreaterThan(5)
  expect((await drainOf(0, '.stack'))?.width).toBeGreaterThan(20)
  expect((await drainOf(299, '.lane'))?.x).toBeGreaterThan(((await drainOf(0, '.lane'))?.x ?? Number.NaN) + 400)
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(1280)

  const reason = nodes.last().getByText('is not Ready')
  expect(await reason.isVisible()).toBe(false)
  await nodes.last().locator('summary').click()
  expect(await reason.isVisible()).toBe(true)
  expect((await page.locator('.head').boundingBox())?.y).toBe(0)
  expect(noise).toEqual([])
})

it('the report shows foreign text as text', async () => {
  const text = '"></title><u>&amp;'
  const report = { ...longReport(), nodes: longReport().nodes.slice(-1), warnings: [text] }
  const fields = ['cluster', 'workflowId', 'error', 'name', 'pool', 'step', 'note', 'reason', 'command', 'by', 'kind']

  await page.setContent(
    reportHtml(JSON.parse(JSON.stringify(report, (key, value) => (fields.includes(key) ? text : value)))),
  )

  expect(await page.locator('u').count()).toBe(0)
  expect(await page.locator('.alert').textContent()).toBe(text)
  expect(await page.locator('.node summary span').first().getAttribute('title')).toBe(text)
})
