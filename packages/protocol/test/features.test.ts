import { expect, test } from 'vitest'
import { FEATURES } from '../src/features.js'
import * as stable from '../src/index.js'
import * as internal from '../src/internal.js'

test('each exported name of a feature has a row, except deflate, which a peer may lack', () => {
  const names = Object.entries({ ...stable, ...internal }).filter(([name]) => name.endsWith('_FEATURE'))
  expect(names.map(([, value]) => value).filter((name) => !Object.hasOwn(FEATURES, `${name}`))).toEqual(['deflate'])
})
