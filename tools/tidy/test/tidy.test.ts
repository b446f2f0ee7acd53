import { fileURLToPath } from 'node:url'
import { describe, expect, test } from 'vitest'
import { ENGINE, LAYERS, NODE_FOLDERS, PURE_FOLDERS, SHARED_DEPENDENCIES } from '../src/layout.js'
import { format, RULES } from '../src/tidy.js'
import { readTree } from '../src/tree.js'

const started = process.cpuUsage()
const tree = readTree(fileURLToPath(new URL('../../..', import.meta.url)))

describe('the repository keeps the house style', () => {
  test.each(Object.entries(RULES))('%s', (_, rule) => {
    expect(rule(tree).map(format)).toEqual([])
  })

  test('groups know jobs only through their port', () => {
    const groups = [...tree.values()].filter(({ path }) => path.startsWith(`${ENGINE}groups/`))
    const past = /\/jobs\/|(state|context)\.jobs\b|\bjobs\b.*\} = \S*(state|context)$/m
    expect(groups.length).toBeGreaterThan(0)
    expect(groups.filter(({ text }) => past.test(text)).map(({ path }) => path)).toEqual([])
  })

  test('every folder of sources was read', () => {
    for (const home of [
      'packages/protocol',
      'packages/api',
      'packages/storage',
      'packages/engine',
      'packages/mqtt',
      'packages/sqs',
      'packages/client',
      'apps/broker',
      'apps/gomqctl',
      'sim',
      'bench',
      'e2e',
    ])
      expect(
        [...tree.values()].some((file) => file.home === home),
        home,
      ).toBe(true)
  })

  test('every folder that a rule names is there', () => {
    const paths = [...tree.values()].map(({ path }) => path)
    const named = [...PURE_FOLDERS, ...NODE_FOLDERS, ...Object.values(SHARED_DEPENDENCIES)]
    expect(named.filter((folder) => !paths.some((path) => folder.test(path)))).toEqual([])
    expect(LAYERS.filter((layer) => !paths.some((path) => path.startsWith(ENGINE + layer)))).toEqual([])
  })

  // Only a campaign has the machine to itself.
  if (process.env['GOMQ_LONG'] !== undefined)
    test('all of it takes less than five seconds of processor, so that nobody is tempted to leave it out', () => {
      const { user, system } = process.cpuUsage(started)
      expect((user + system) / 1000).toBeLessThan(5000)
    })
})
