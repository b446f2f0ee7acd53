/**
 * The newest major version of Node.js with which the flags were tried. V8 may remove flags, and Node.js does not start
 * with a flag that it does not know. Later versions therefore get none.
 */
const TRIED_MAJOR_MAX = 26

/**
 * Flags of Node.js with which a broker works best. V8 accepts them only at the start of a process
 * (docs/decisions/0029).
 *
 * - The old generation is not collected before it has 96 MiB. V8 counts buffers that have survived two young
 *   collections, as the newest batches do. With a small heap it would mark the whole old generation 13 times a second
 *   at 170 MB/s.
 * - Only the main thread collects the young generation. Little survives a collection (some 100 KB), which takes one
 *   thread less than a millisecond. Helper threads would have to be waited for, and on busy processors one of them may
 *   be stopped for many milliseconds.
 * - Each half of the young generation has at most 16 MiB, as in Node.js 20; Node.js 26 allows 32. When thousands
 *   of clients connect, nearly all new objects survive, and copying more than this takes over 50 ms.
 */
export const NODE_FLAGS: readonly string[] =
  Number(process.versions.node.split('.')[0]) > TRIED_MAJOR_MAX
    ? []
    : ['--initial-old-space-size=96', '--no-parallel-scavenge', '--max-semi-space-size=16']
