// Loaded into Node.js on Linux before a program (--import), with LIKE_SYSTEM=darwin or win32. It makes system calls
// behave as on that system, according to its documentation and libuv's source. Calls that fail there fail here too.
import { ChildProcess } from 'node:child_process'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { createServer } from 'node:net'
import { basename, resolve } from 'node:path'

const system = process.env.LIKE_SYSTEM
const isWindows = system === 'win32'
const real = { ...fs }
const { open, rename } = fs.promises
const refused = (code, call, path) => Object.assign(new Error(`${code}: ${call} '${path}', as on ${system}`), { code })

Object.defineProperty(process, 'platform', { value: system })

// These systems have no /proc.
for (const name of ['readFileSync', 'readlinkSync', 'openSync', 'existsSync']) {
  fs[name] = (path, ...rest) => {
    if (!String(path).startsWith('/proc/')) return real[name](path, ...rest)
    if (name === 'existsSync') return false
    throw refused('ENOENT', name, path)
  }
}

/** Flags for a file that only one process at a time can open: O_EXLOCK | O_NONBLOCK, and UV_FS_O_EXLOCK. */
const SOLE = isWindows ? 0x1000_0000 : 0x24
/** Descriptors that were opened only for reading. */
const readOnly = new Set()

fs.promises.open = async (path, flags = 'r', mode = 0o666) => {
  checkName(path)
  const isSole = typeof flags === 'number' && (flags & SOLE) === SOLE
  // An abstract socket name acts as the lock: like a real lock, it is released when its process ends.
  const taken = isSole
    ? await take(`\0gomq-test ${real.realpathSync(resolve(path, '..'))}/${basename(path)}`)
    : undefined
  if (taken === null) throw refused(isWindows ? 'EBUSY' : 'EAGAIN', 'open', path)
  const handle = await open(path, isSole ? flags & ~SOLE : flags, mode)
  if (flags === 'r') readOnly.add(handle.fd)
  else readOnly.delete(handle.fd)
  if (taken !== undefined) {
    const close = handle.close.bind(handle)
    handle.close = () => {
      taken.close()
      return close()
    }
  }
  return handle
}

function take(name) {
  return new Promise((settle) => {
    const server = createServer().once('error', () => settle(null))
    server.listen(name, () => settle(server.unref()))
  })
}

if (isWindows) {
  // FlushFileBuffers needs a handle for writing. A directory has none.
  const probe = await open('/dev/null', 'r')
  const prototype = Object.getPrototypeOf(probe)
  await probe.close()
  for (const name of ['sync', 'datasync']) {
    const sync = prototype[name]
    prototype[name] = async function () {
      if (readOnly.has(this.fd)) throw refused('EPERM', 'fsync', '')
      return sync.call(this)
    }
  }
  fs.fsync = (fd, done) => (readOnly.has(fd) ? done(refused('EPERM', 'fsync', '')) : real.fsync(fd, done))
  // MoveFileEx does not replace an open file, and does not move a directory that contains one.
  fs.promises.rename = async (from, to) => {
    checkName(to)
    const isDirectory = real.statSync(from, { throwIfNoEntry: false })?.isDirectory() === true
    if (isOpen(resolve(to)) || (isDirectory && isOpen(`${resolve(from)}/`))) throw refused('EPERM', 'rename', to)
    return rename(from, to)
  }
  // Every signal is TerminateProcess.
  const { kill } = ChildProcess.prototype
  ChildProcess.prototype.kill = function () {
    return kill.call(this, 'SIGKILL')
  }
}

/** Whether this process or its parent has the file open, or a file in the directory. */
function isOpen(path) {
  return ['self', process.ppid].some((pid) =>
    real.readdirSync(`/proc/${pid}/fd`).some((descriptor) => {
      try {
        const file = real.readlinkSync(`/proc/${pid}/fd/${descriptor}`)
        return path.endsWith('/') ? file.startsWith(path) : file === path
      } catch {
        return false
      }
    }),
  )
}

function checkName(path) {
  if (isWindows && /[<>:"|?*]/.test(basename(String(path)))) throw refused('ENOENT', 'open', path)
}

syncBuiltinESMExports()
