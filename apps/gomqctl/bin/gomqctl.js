#!/usr/bin/env node
const [major, minor] = process.versions.node.split('.').map(Number)
const isSupported = major === 20 ? minor >= 19 : major === 22 ? minor >= 2 : major > 22

if (isSupported) {
  const { loadWithCompileCache } = await import('../dist/compile-cache.js')
  await loadWithCompileCache(new URL('..', import.meta.url), () => import('../dist/gomqctl.js'))
} else {
  process.stderr.write(
    `gomqctl: this is Node.js ${process.versions.node}, and gomqctl needs 22.2 or newer, or 20.19 or newer of major 20; install a newer Node.js and call it again\n`,
  )
  process.exitCode = 69
}
