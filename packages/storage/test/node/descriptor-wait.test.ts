import type { GomqError } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { DescriptorWait } from '../../src/node/descriptor-wait.js'

/** Fails this many times because there is no free descriptor, then succeeds. */
function opening(failures: number, code: string): () => Promise<string> {
  let left = failures
  return () => (left-- > 0 ? Promise.reject(Object.assign(new Error(code), { code })) : Promise.resolve('file'))
}

test.each(['EMFILE', 'ENFILE'])(
  '%s is waited for, and said once when it begins and once when it ends',
  async (code) => {
    const reported: (GomqError | undefined)[] = []
    const wait = new DescriptorWait({ onShortage: (error) => reported.push(error) })
    const files = Promise.all([wait.run(opening(2, code)), wait.run(opening(3, code)), wait.run(opening(0, code))])
    await expect.poll(() => wait.waiting).toBe(2)
    expect(await files).toEqual(['file', 'file', 'file'])
    expect(reported.map((error) => error?.code)).toEqual(['UNAVAILABLE', undefined])
    expect(reported[0]!.message).toContain(code === 'EMFILE' ? 'ulimit -n' : 'fs.file-max')
    expect(wait.waiting).toBe(0)
  },
)

test('any other error is thrown at once', async () => {
  await expect(new DescriptorWait().run(opening(1, 'EACCES'))).rejects.toMatchObject({ code: 'EACCES' })
})

test('a process that is ending stops waiting', async () => {
  const wait = new DescriptorWait()
  const file = wait.run(opening(Number.POSITIVE_INFINITY, 'EMFILE'))
  wait.hurry()
  await expect(file).rejects.toMatchObject({ code: 'EMFILE' })
})
