// Loaded into Node.js before a program (--import). It lets `spawn` start only executables, as on Windows, where the
// commands of npm and of packages are `.cmd` files, which need a shell. Here these commands are scripts.
import childProcess from 'node:child_process'
import { closeSync, openSync, readSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { delimiter, join } from 'node:path'

function isProgram(file) {
  const places = file.includes('/') ? [file] : (process.env.PATH ?? '').split(delimiter).map((each) => join(each, file))
  for (const place of places) {
    try {
      const start = Buffer.alloc(4)
      const descriptor = openSync(place, 'r')
      readSync(descriptor, start)
      closeSync(descriptor)
      return start.toString('latin1') === '\x7fELF'
    } catch {
      // The program may be in another folder of PATH.
    }
  }
  return false
}

for (const name of ['spawn', 'spawnSync']) {
  const real = childProcess[name]
  childProcess[name] = (file, ...rest) => real(isProgram(file) ? file : `${file}.exe`, ...rest)
}
syncBuiltinESMExports()
