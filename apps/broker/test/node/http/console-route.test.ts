import { CONSOLE_FILES } from '@gomq/console'
import { expect, test } from 'vitest'
import { startBroker } from '../../harness/broker-process.js'

test('the console loads nothing from other sites, and only files that the broker has', async () => {
  const broker = await startBroker()
  const get = (path: string) => fetch(`http://127.0.0.1:${broker.http!.port}${path}`)
  const page = await get('/')
  expect(page.headers.get('content-type')).toBe('text/html; charset=utf-8')
  expect(page.headers.get('content-security-policy')).toContain("default-src 'none'")
  const files = [...(await page.text()).matchAll(/(?:src|href)="(?!data:)([^"]*)"/g)].map(([, path]) => `/${path}`)
  expect(files.sort()).toEqual(['/console.css', '/console.js'])
  for (const path of new Set([...files, ...CONSOLE_FILES.slice(1).map((file) => file.path)])) {
    const file = await get(path)
    expect(file.status, path).toBe(200)
    const text = await file.text()
    expect(text.length, path).toBeGreaterThan(1000)
    // XML namespace names in the libraries look like URLs, but nothing is loaded from them.
    expect(text.replaceAll(/http:\/\/www\.w3\.org\/[\w/]*/g, ''), path).not.toMatch(/https?:\/\//)
  }
})

test('the first page of the console needs less than 100 kB', () => {
  const first = CONSOLE_FILES.filter(({ isLoadedLater }) => !isLoadedLater)
  expect(first.reduce((bytes, { text }) => bytes + Buffer.byteLength(text), 0)).toBeLessThan(100_000)
})
