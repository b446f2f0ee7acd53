import { missing, pathOf } from '@gomq/test-support/node'
import axe from 'axe-core'
import { type Browser, chromium, type Page } from 'playwright-core'
import { expect, onTestFinished } from 'vitest'

/** Why no browser can run here; undefined if one can. */
export const browserMissing: string | undefined = missing('chromium')

const tabs = new WeakMap<Browser, Page>()

/** Starts a headless browser. */
export function launchBrowser(): Promise<Browser> {
  return chromium.launch({ executablePath: pathOf('chromium')! })
}

/** Shortens the console's usual pause between two refreshes. Its longer pauses and its timeouts stay. */
export async function hurry(page: Page): Promise<void> {
  await page.addInitScript('{ const set = setTimeout; setTimeout = (run, ms) => set(run, ms === 2000 ? 400 : ms) }')
}

/** Opens the console for one test, which fails if the page throws. The tests of a file share the tab. */
export async function openConsole(browser: Browser, url: string, width = 1366): Promise<Page> {
  let page = tabs.get(browser)
  if (page === undefined) {
    tabs.set(browser, (page = await browser.newPage({ locale: 'en-GB', timezoneId: 'UTC' })))
    await hurry(page)
  }
  const errors: Error[] = []
  page.on('pageerror', (error) => errors.push(error))
  onTestFinished(async () => {
    page.removeAllListeners('pageerror').removeAllListeners('request')
    await page.unrouteAll({ behavior: 'ignoreErrors' })
    await page.goto('about:blank')
    expect(errors).toEqual([])
  })
  await page.setViewportSize({ width, height: 768 })
  await page.goto(url)
  return page
}

/** Checks a page with axe-core and for sideways scrolling: on a dark phone, and on a light desktop. */
export async function expectAccessible(page: Page): Promise<void> {
  const before = page.viewportSize()!
  if (!(await page.evaluate('"axe" in window'))) await page.evaluate(axe.source)
  for (const width of [360, 1280]) {
    await page.setViewportSize({ ...before, width })
    await page.emulateMedia({ colorScheme: width === 360 ? 'dark' : 'light' })
    const { violations } = await page.evaluate<axe.AxeResults>('axe.run({ resultTypes: ["violations"] })')
    expect(violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`))).toEqual([])
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width)
  }
  await page.setViewportSize(before)
}
