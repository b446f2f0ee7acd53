import crypto, { type ScryptOptions } from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'

type Done = (error: Error | null, hash: Buffer) => void

const { scrypt } = crypto

/**
 * A password hash takes 0.2 s of CPU time, and the unit tests compute hundreds. This version takes about a
 * millisecond. The end-to-end tests use the real cost.
 */
function quickScrypt(password: string, salt: Uint8Array, bytes: number, _options: ScryptOptions, done: Done): void {
  scrypt(password, salt, bytes, { cost: 2 ** 9 }, done)
}

// Vitest runs this file before each test file, in the same process.
if (scrypt.name !== quickScrypt.name) {
  Object.assign(crypto, { scrypt: quickScrypt })
  syncBuiltinESMExports()
}
