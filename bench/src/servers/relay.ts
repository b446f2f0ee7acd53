import { closeSync, fdatasync, fdatasyncSync, openSync, readSync, statSync, writev, writevSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { join } from 'node:path'

/**
 * The "floor", the baseline with which the brokers are compared: the least that a durable broker in Node.js must do. It
 * receives length-prefixed blobs, appends them to one file, and syncs many at once, in rounds. Small rounds are synced
 * on the event loop, which is faster with a fast disk. It acknowledges each blob with four bytes, and forwards it to
 * all listeners. It has no topics, offsets or checksums, and cannot recover after a crash.
 *
 * The first byte of a connection is its kind. `P` publishes. `L` listens to new messages; the relay confirms this with
 * one byte. `C` reads the file from its start and then closes.
 */

/** Rounds up to this size are synced on the event loop. */
const SMALL_ROUND_BYTES_MAX = 16 * 1024

/** If more than twice this many bytes are queued, a round takes only half of them, as in GoMQ. */
const WHOLE_ROUND_BYTES_MAX = 512 * 1024

/** A blob with its length, and the socket that waits for the acknowledgement. */
interface Blob {
  readonly bytes: Buffer
  readonly from: Socket
}

const file = join(process.argv[2]!, 'relay.log')
const fd = openSync(file, 'w+')
const listeners = new Set<Socket>()
let position = 0
let writing = false
let queue: Blob[] = []

createServer((socket) => {
  socket.setNoDelay(true)
  socket.once('data', (first: Buffer) => {
    const role = String.fromCharCode(first[0]!)
    if (role === 'L') {
      listeners.add(socket)
      socket.write('L')
    }
    if (role === 'P') publishFrom(socket, first.subarray(1))
    if (role === 'C') catchUp(socket)
  })
  socket.on('close', () => listeners.delete(socket))
  socket.on('error', () => socket.destroy())
}).listen(0, '127.0.0.1', function (this: ReturnType<typeof createServer>) {
  const address = this.address() as { port: number }
  process.stdout.write(`relay ready tcp=127.0.0.1:${address.port}\n`)
})

function publishFrom(socket: Socket, rest: Buffer): void {
  let buffered: Buffer[] = [rest]
  let bytes = rest.byteLength
  const cut = () => {
    let all = buffered.length === 1 ? buffered[0]! : Buffer.concat(buffered)
    while (all.byteLength >= 4 && all.byteLength >= 4 + all.readUInt32LE(0)) {
      const end = 4 + all.readUInt32LE(0)
      queue.push({ bytes: all.subarray(0, end), from: socket })
      all = all.subarray(end)
    }
    buffered = [all]
    bytes = all.byteLength
    flush()
  }
  socket.on('data', (chunk: Buffer) => {
    buffered.push(chunk)
    bytes += chunk.byteLength
    const first = buffered[0]!
    if (first.byteLength >= 4 && bytes < 4 + first.readUInt32LE(0)) return
    cut()
  })
  cut()
}

function flush(): void {
  if (writing || queue.length === 0) return
  writing = true
  // A round takes only half of a very long queue, so that more data can arrive while the round is synced.
  const enough = Math.max(WHOLE_ROUND_BYTES_MAX, bytesOf(queue) / 2)
  let count = 0
  for (let taken = 0; count < queue.length && taken < enough; count++) taken += queue[count]!.bytes.byteLength
  const round = queue.slice(0, count)
  queue = queue.slice(count)
  const chunks = round.map((item) => item.bytes)
  const bytes = bytesOf(round)
  if (bytes <= SMALL_ROUND_BYTES_MAX) {
    writevSync(fd, chunks, position)
    fdatasyncSync(fd)
    finish(round, bytes)
    return
  }
  writev(fd, chunks, position, (writeError, written) => {
    if (writeError) throw writeError
    fdatasync(fd, (syncError) => {
      if (syncError) throw syncError
      finish(round, written)
    })
  })
}

function bytesOf(blobs: readonly Blob[]): number {
  return blobs.reduce((sum, { bytes }) => sum + bytes.byteLength, 0)
}

function finish(round: readonly Blob[], bytes: number): void {
  position += bytes
  const acks = new Map<Socket, number>()
  for (const { from } of round) acks.set(from, (acks.get(from) ?? 0) + 1)
  for (const [socket, count] of acks) socket.write(Buffer.alloc(4 * count, 1))
  for (const socket of listeners) {
    socket.cork()
    for (const blob of round) socket.write(blob.bytes)
    socket.uncork()
  }
  writing = false
  flush()
}

function catchUp(socket: Socket): void {
  const reader = openSync(file, 'r')
  const end = statSync(file).size
  let at = 0
  const send = () => {
    while (at < end) {
      const chunk = Buffer.allocUnsafe(Math.min(1 << 20, end - at))
      at += readSync(reader, chunk, 0, chunk.byteLength, at)
      if (!socket.write(chunk)) return void socket.once('drain', send)
    }
    closeSync(reader)
    socket.end()
  }
  send()
}

process.on('SIGTERM', () => process.exit(0))
