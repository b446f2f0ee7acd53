import { expect, test } from 'vitest'
import { releaseOfLevel } from '../src/feature-level.js'
import { FEATURES, STANDARD_FEATURES } from '../src/features.js'
import * as stable from '../src/index.js'
import * as internal from '../src/internal.js'

test('each exported name of a feature has a row, except deflate, which a peer may lack', () => {
  const names = Object.entries({ ...stable, ...internal }).filter(([name]) => name.endsWith('_FEATURE'))
  expect(names.map(([, value]) => value).filter((name) => !Object.hasOwn(FEATURES, `${name}`))).toEqual(['deflate'])
})

test.for(STANDARD_FEATURES)('%s came with the release of its level, and its refusals name the release', (name) => {
  const row: { release: string; level?: number; refusals?: Record<string, string> } = FEATURES[name]
  expect(row.level === undefined ? row.release : releaseOfLevel(row.level)).toBe(row.release)
  expect(Object.values(row.refusals ?? {}).filter((text) => !text.includes('RELEASE'))).toEqual([])
})
