import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

const PAGE = new URL('../../../docs/reference/mqtt.md', import.meta.url)

test('each statement of MQTT that the page proves by a test is named in that test', () => {
  const page = readFileSync(PAGE, 'utf8')
  const tests = new Map<string, string>()
  for (const [, name, path] of page.matchAll(/^\[([^\]]+)\]: (\S+)$/gm))
    tests.set(name!, readFileSync(new URL(path!, PAGE), 'utf8'))
  const missing: string[] = []
  let shown = 0
  for (const [, link, numbers] of page.matchAll(/^\| \[([^\]]+)\] \| (.+) \|$/gm))
    for (const number of numbers!.split(', ')) {
      const isThere = new RegExp(`(?<![\\d.])${number.replaceAll('.', '\\.')}(?!\\d)`).test(tests.get(link!) ?? '')
      if (isThere) shown++
      else missing.push(`${number} in ${link}`)
    }
  expect(missing).toEqual([])
  expect(shown).toBeGreaterThan(250)
})
