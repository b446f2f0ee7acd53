import type { ObjectStore } from '../../archive/object-store.js'
import { FolderStore } from './folder-store.js'

/** Opens the store at an address. Makes no request. */
export async function openStore(address: string): Promise<ObjectStore> {
  return new FolderStore(address)
}
