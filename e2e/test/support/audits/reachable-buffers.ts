import { Session } from 'node:inspector/promises'

interface Field {
  readonly name: string
  readonly value?: { readonly type: string; readonly objectId?: string }
}

/** Fields that lead to what the client holds anyway, for all its messages together. */
const SHARED = new Set(['#owner', 'membership'])

/** Bytes of all buffers that a value reaches through its fields, including private ones. */
export async function reachableBufferBytes(value: unknown): Promise<number> {
  const session = new Session()
  session.connect()
  const seen = new Set<unknown>()
  Object.assign(globalThis, { reachable: { value, isNew: (one: unknown) => !seen.has(one) && !!seen.add(one) } })
  const visit = async (objectId: string): Promise<void> => {
    const functionDeclaration = 'function () { return reachable.isNew(this) && !ArrayBuffer.isView(this) }'
    if (!(await session.post('Runtime.callFunctionOn', { objectId, functionDeclaration })).result.value) return
    const found = await session.post('Runtime.getProperties', { objectId, ownProperties: true })
    const { privateProperties = [] } = found as { privateProperties?: Field[] }
    for (const { name, value } of [...found.result, ...privateProperties])
      if (value?.type === 'object' && value.objectId !== undefined && !SHARED.has(name)) await visit(value.objectId)
  }
  try {
    await visit((await session.post('Runtime.evaluate', { expression: '[reachable.value]' })).result.objectId!)
  } finally {
    session.disconnect()
    Reflect.deleteProperty(globalThis, 'reachable')
  }
  const buffers = new Set([...seen].map((one) => (ArrayBuffer.isView(one) ? one.buffer : one)))
  return [...buffers].reduce((sum: number, one) => sum + (one instanceof ArrayBuffer ? one.byteLength : 0), 0)
}
