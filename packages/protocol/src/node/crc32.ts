import * as zlib from 'node:zlib'
import type { Crc32 } from '../wire/crc32.js'

const { crc32: zlibCrc32 } = zlib
// Importing `crc32` by name would fail with a syntax error that does not mention the version of Node.js.
if (zlibCrc32 === undefined)
  throw new Error(
    `GoMQ needs Node.js 22.2 or newer, or 20.19 or newer of major 20, and this is ${process.versions.node}; install a newer Node.js`,
  )

/** The native CRC-32: 3.6 GB/s for blocks of 16 KiB. */
export const crc32: Crc32 = (bytes, seed = 0) => zlibCrc32(bytes, seed)
