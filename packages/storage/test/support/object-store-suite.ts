import { describe, expect, test } from 'vitest'
import type { ListOptions, ObjectStore } from '../../src/archive/object-store.js'

/**
 * Tests of what every {@link ObjectStore} must do.
 * @param make  returns an empty store
 */
export function objectStoreSuite(name: string, make: () => ObjectStore | Promise<ObjectStore>): void {
  const storeWith = async (...keys: string[]) => {
    const store = await make()
    for (const key of keys) await store.put(key, Uint8Array.of(1, 2, 3))
    const list = async (prefix: string, options?: ListOptions) => {
      const listed: string[] = []
      for await (const { key, bytes } of store.list(prefix, options)) listed.push(`${key} ${bytes}`)
      return listed
    }
    return { store, list }
  }

  describe(`${name}, as an object store`, () => {
    test('returns the bytes that were put last, and nothing for an unknown key', async () => {
      const { store } = await storeWith('a/b')
      await store.put('a/b', Uint8Array.of(9, 4, 5, 9).subarray(1, 3))
      await store.put('a/empty', new Uint8Array())
      expect([...(await store.get('a/b'))!]).toEqual([4, 5])
      expect([...(await store.get('a/empty'))!]).toEqual([])
      expect(await store.get('a/c')).toBeUndefined()
      expect(await store.get('b/c', [0, 1])).toBeUndefined()
    })

    test('reads a range, which ends with the object', async () => {
      const { store } = await storeWith('a')
      expect([...(await store.get('a', [1, 2]))!]).toEqual([2])
      expect([...(await store.get('a', [1, 100]))!]).toEqual([2, 3])
      expect([...(await store.get('a', [5, 100]))!]).toEqual([])
    })

    test('lists the keys with a prefix in ascending order, also after a key', async () => {
      const { list } = await storeWith('b/2', 'a/y/1', 'a/x', 'ab', 'a/z', 'b/1')
      expect(await list('')).toEqual(['a/x 3', 'a/y/1 3', 'a/z 3', 'ab 3', 'b/1 3', 'b/2 3'])
      expect(await list('a/')).toEqual(['a/x 3', 'a/y/1 3', 'a/z 3'])
      expect(await list('a/y')).toEqual(['a/y/1 3'])
      expect(await list('a/', { after: 'a/y/0' })).toEqual(['a/y/1 3', 'a/z 3'])
      expect(await list('', { after: 'b/1' })).toEqual(['b/2 3'])
      expect(await list('c/')).toEqual([])
    })

    test('lists a folder as one entry if asked to', async () => {
      const { list } = await storeWith('a/x', 'a/y/1', 'a/y/2/3', 'a/z')
      expect(await list('', { isShallow: true })).toEqual(['a/ 0'])
      expect(await list('a/', { isShallow: true })).toEqual(['a/x 3', 'a/y/ 0', 'a/z 3'])
    })

    test('removes an object, also twice', async () => {
      const { store, list } = await storeWith('a/x/1', 'b')
      await store.delete('a/x/1')
      await store.delete('a/x/1')
      expect(await store.get('a/x/1')).toBeUndefined()
      expect(await list('')).toEqual(['b 3'])
    })
  })
}
