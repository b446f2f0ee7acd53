import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'

/** Runs `start` so that each `fdatasync` of the processes that it spawns takes `ms` longer. Needs Linux and `cc`. */
export async function withSlowSyncs<T>(workDirectory: string, ms: number, start: () => Promise<T>): Promise<T> {
  if (ms === 0) return start()
  const [source, library] = [join(workDirectory, 'slow-sync.c'), join(workDirectory, 'slow-sync.so')]
  const body = `usleep(${Math.round(1000 * ms)}); return syscall(SYS_fdatasync, file);`
  writeFileSync(source, `#include <sys/syscall.h>\n#include <unistd.h>\nint fdatasync(int file) { ${body} }\n`)
  try {
    execFileSync('cc', ['-shared', '-fPIC', '-o', library, source])
  } catch (cause) {
    throw new Error('slow syncs need Linux and a C compiler named cc; install one, or use --sync-ms 0', { cause })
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
