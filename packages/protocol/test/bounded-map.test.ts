import { expect, test } from 'vitest'
import { BoundedMap } from '../src/bounded-map.js'

test.each([1, 7, 300])('a map of %d entries forgets the oldest, whatever is set, deleted and cleared', (sizeMax) => {
  const bounded = new BoundedMap<number, number>(sizeMax)
  const model = new Map<number, number>()
  for (let step = 1, chance = 1; step <= 30_000; step++) {
    chance = (chance * 48_271) % 0x7fff_ffff
    const key = chance % (3 * sizeMax)
    for (const map of [bounded, model]) {
      if (step % 9000 === 0) map.clear()
      if (step % 4 < 2) map.delete(key)
      if (step % 4 > 0) map.set(key, step)
    }
    if (model.size > sizeMax) model.delete([...model.keys()][0]!)
    if (step % 50 === 0) expect([...bounded]).toEqual([...model])
  }
})
