import { expect, test } from 'vitest'
import { PUBLISHER_NAMES_MAX } from '../../../src/limits.js'
import { PublisherNames } from '../../../src/state/producers/publisher-names.js'

test('ever new publishers push out the oldest name, also without a limit of memory', () => {
  const names = new PublisherNames()
  const numbers = Array.from({ length: PUBLISHER_NAMES_MAX + 1 }, (_, i) => i + 1)
  names.apply({ kind: 'namePublishers', numbers, keys: numbers.map((number) => `c${number}`) })
  expect([names.of(1), names.of(2)]).toEqual([undefined, 'c2'])
})
