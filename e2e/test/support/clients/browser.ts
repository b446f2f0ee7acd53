import { missing, pathOf } from '@gomq/test-support/node'
import { type Browser, chromium } from 'playwright-core'

/** Why no browser can run here; undefined if one can. */
export const browserMissing: string | undefined = missing('chromium')

/** Starts a headless browser. */
export function launchBrowser(): Promise<Browser> {
  return chromium.launch({ executablePath: pathOf('chromium')! })
}
