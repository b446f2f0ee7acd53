import { writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { FolderStore } from '../../../src/node/archive/folder-store.js'
import { objectStoreSuite } from '../../support/object-store-suite.js'
import { temporaryDirectory } from '../../support/real-disk.js'

objectStoreSuite('FolderStore', () => new FolderStore(`${temporaryDirectory()}/new`))

test('the file of an interrupted upload is not listed', async () => {
  const store = new FolderStore(temporaryDirectory())
  writeFileSync(`${store.address}/.a.1.tmp`, 'half')
  for await (const object of store.list('')) expect.unreachable(object.key)
})
