#!/usr/bin/env node
const [major, minor] = process.versions.node.split('.').map(Number)
const isSupported = major === 26 ? minor >= 1 : major > 26

// Process 1 of a container ignores a signal that has no listener, and the broker listens only when it has started.
if (process.pid === 1)
  for (const [signal, exitCode] of Object.entries({ SIGINT: 130, SIGTERM: 143 }))
    process.on(signal, () => {
      if (process.listenerCount(signal) === 1) process.exit(exitCode)
    })

if (isSupported) {
  const { missingFrom } = await import('../dist/program/node-flags.js')
  const { execPath, execArgv, argv, env } = process
  const missing = missingFrom({ execArgv, args: argv.slice(2), env })
  // Restarts the process with the flags, which Windows cannot do.
  // There is no restart while V8 is profiling, because the profiler's timer would kill the new process.
  const isProfiled = execArgv.some((flag) => flag.startsWith('--cpu-prof'))
  if (missing.flags.length > 0 && !isProfiled && process.platform !== 'win32')
    process.execve(execPath, [execPath, ...missing.flags, ...execArgv, ...argv.slice(1)], { ...missing.env, ...env })
  const { loadWithCompileCache } = await import('../dist/program/compile-cache.js')
  await loadWithCompileCache(new URL('..', import.meta.url), () => import('../dist/program/gomq.js'))
} else {
  process.stderr.write(
    `gomq: this is Node.js ${process.versions.node}, and GoMQ needs 26.1 or newer; install a newer Node.js and start the broker again\n`,
  )
  process.exitCode = 69
}
