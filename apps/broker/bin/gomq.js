#!/usr/bin/env node
const [major, minor] = process.versions.node.split('.').map(Number)
const isSupported = major === 20 ? minor >= 19 : major === 22 ? minor >= 2 : major > 22

// Process 1 of a container ignores a signal that has no listener, and the broker listens only when it has started.
if (process.pid === 1)
  for (const [signal, exitCode] of Object.entries({ SIGINT: 130, SIGTERM: 143 }))
    process.on(signal, () => {
      if (process.listenerCount(signal) === 1) process.exit(exitCode)
    })

if (isSupported) {
  const { NODE_FLAGS } = await import('../dist/program/node-flags.js')
  const missing = NODE_FLAGS.filter((flag) => !process.execArgv.includes(flag))
  // Restarts the process with the flags if Node can (since 22.15 and 23.11). Without them the broker is only slower.
  // There is no restart while V8 is profiling, because the profiler's timer would kill the new process.
  const isProfiled = process.execArgv.some((flag) => flag.startsWith('--cpu-prof'))
  if (missing.length > 0 && !isProfiled && process.execve !== undefined && process.platform !== 'win32')
    process.execve(process.execPath, [process.execPath, ...missing, ...process.execArgv, ...process.argv.slice(1)])
  const { loadWithCompileCache } = await import('../dist/program/compile-cache.js')
  await loadWithCompileCache(new URL('..', import.meta.url), () => import('../dist/program/gomq.js'))
} else {
  process.stderr.write(
    `gomq: this is Node.js ${process.versions.node}, and GoMQ needs 22.2 or newer, or 20.19 or newer of major 20; install a newer Node.js and start the broker again\n`,
  )
  process.exitCode = 69
}
