import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'

/** For each operation, its function in the C library and the arguments of its system call. */
const DISK_CALLS = {
  sync: ['int fdatasync(int file)', 'SYS_fdatasync, file'],
  read: ['ssize_t pread64(int file, void *into, size_t bytes, off_t at)', 'SYS_pread64, file, into, bytes, at'],
} as const

/** Runs `start` so that each such operation of the processes that it spawns takes `ms` longer. Needs Linux and `cc`. */
export async function withSlowDisk<T>(
  workDirectory: string,
  operation: 'sync' | 'read',
  ms: number,
  start: () => Promise<T>,
): Promise<T> {
  if (ms === 0) return start()
  const [source, library] = [join(workDirectory, 'slow-disk.c'), join(workDirectory, 'slow-disk.so')]
  const [signature, call] = DISK_CALLS[operation]
  const body = `usleep(${Math.round(1000 * ms)}); return syscall(${call});`
  writeFileSync(source, `#include <sys/syscall.h>\n#include <unistd.h>\n${signature} { ${body} }\n`)
  try {
    execFileSync('cc', ['-shared', '-fPIC', '-o', library, source])
  } catch (cause) {
    throw new Error(
      `slow ${operation}s need Linux and a C compiler named cc; install one, or use --${operation}-ms 0`,
      { cause },
    )
  }
  const { env } = process
  // With io_uring, Node.js would not call the C library.
  process.env = { ...env, LD_PRELOAD: library, UV_USE_IO_URING: '0' }
  try {
    return await start()
  } finally {
    process.env = env
  }
}

/** Starts a proxy on loopback that adds `ms` to each round trip, and returns its port. It ends with the process. */
export async function distantPort(port: number, ms: number): Promise<number> {
  if (ms === 0) return port
  const forward = (from: Socket, to: Socket) => {
    from.on('data', (bytes) => setTimeout(() => to.write(bytes), ms / 2))
    from.on('close', () => setTimeout(() => to.end(), ms / 2))
    from.on('error', () => to.destroy())
  }
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ port, host: '127.0.0.1', noDelay: true })
    forward(client, server)
    forward(server, client)
  })
  await once(proxy.listen(0, '127.0.0.1').unref(), 'listening')
  return (proxy.address() as AddressInfo).port
}
