import { expect, test } from 'vitest'
import { FolderStore } from '../../../src/node/archive/folder-store.js'
import { openStore } from '../../../src/node/archive/open-store.js'

test.each(['archive', '/mnt/archive', 'C://archive'])('%s is a folder', async (address) => {
  expect(await openStore(address)).toBeInstanceOf(FolderStore)
})

test.each(['s3://', 's3://key:hunter2@shop/gomq', 'https://key:hunter2@store/shop', 's3://shop/a?secret=hunter2'])(
  '%s is refused, and not repeated',
  async (address) => {
    const error = await openStore(address).catch((error) => error)
    expect(error.message).toMatch(/s3:\/\/BUCKET\/PREFIX or a folder/)
    expect(error.message).not.toContain('hunter2')
  },
)
