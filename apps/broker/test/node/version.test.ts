import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { GOMQ_VERSION, GOMQCTL_VERSION } from '../../src/node/version.js'

test('the broker reports its own version and that of gomqctl, and the package for git addresses has the version of the broker', () => {
  const versionOf = (folder: string): string =>
    JSON.parse(readFileSync(new URL(`../../../../${folder}package.json`, import.meta.url), 'utf8')).version
  expect(GOMQ_VERSION).toBe(versionOf('apps/broker/'))
  expect(GOMQCTL_VERSION).toBe(versionOf('apps/gomqctl/'))
  expect(versionOf('')).toBe(GOMQ_VERSION)
})
