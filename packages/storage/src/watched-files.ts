import type { FileHandle, FileSystem } from './file-system.js'

/** A view of a file system or file that shows `watch` each of its operations, and those on the files that it opens. */
export function watched<T extends FileSystem | FileHandle>(inner: T, watch: (operation: Promise<unknown>) => void): T {
  return new Proxy(inner, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name)
      if (typeof member !== 'function') return member
      return (...args: unknown[]) => {
        const result = member.apply(target, args)
        if (typeof result?.then === 'function') watch(result)
        return name === 'open' ? result.then((file: FileHandle) => watched(file, watch)) : result
      }
    },
  })
}
