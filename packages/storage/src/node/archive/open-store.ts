import { GomqError } from '@gomq/protocol'
import type { ObjectStore } from '../../archive/object-store.js'
import { FolderStore } from './folder-store.js'

/**
 * Opens the store at `s3://bucket/prefix`, or in a folder. Makes no request. The library for S3 is loaded only for a
 * bucket.
 *
 * @throws GomqError INVALID_ARGUMENT  the address is another kind of URL
 */
export async function openStore(address: string): Promise<ObjectStore> {
  if (!isUrl(address)) return new FolderStore(address)
  const [, bucket, path = ''] = /^s3:\/\/([\w.-]+)(\/[^?#@]*)?$/i.exec(address) ?? []
  // The message leaves the address out, because it may have a password.
  if (bucket === undefined)
    throw new GomqError(
      'INVALID_ARGUMENT',
      'the address of an archive is s3://BUCKET/PREFIX or a folder, and the prefix has no ?, # or @; the server goes into AWS_ENDPOINT_URL, and credentials into AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY',
    )
  const names = path.split('/').filter((name) => name !== '')
  const { S3Store } = await import('./s3-store.js')
  return new S3Store(address, bucket, names.map((name) => `${name}/`).join(''))
}

/** Whether an address is a URL, and not the path of a folder. */
export function isUrl(address: string): boolean {
  return /^[a-z][a-z\d+]+:\/\//i.test(address)
}
