// Runs command lines of gomqctl one after the other in this process, because starting Node.js takes longer than most of
// them. Loading gomqctl's main module runs the program, so each call loads the module again.
import { Readable, Writable } from 'node:stream'

const { env } = process
let calls = 0

/** Replaces standard output or standard error with a stream that collects what is written. */
function collect(name, isTerminal, columns) {
  const chunks = []
  const write = (chunk, _encoding, done) => {
    chunks.push(chunk)
    done()
  }
  const value = Object.assign(new Writable({ write }), isTerminal && { isTTY: true, columns })
  Object.defineProperty(process, name, { value, configurable: true })
  return chunks
}

const ofNode = process.listeners('warning')

process.on('disconnect', () => process.exit())
process.on('message', async ({ main, args, input, changes, cwd, isTerminal, columns }) => {
  const [stdout, stderr] = [collect('stdout', isTerminal, columns), collect('stderr', isTerminal, columns)]
  Object.defineProperty(process, 'stdin', { value: Readable.from([input], { objectMode: false }), configurable: true })
  process.env = { ...env, ...changes }
  for (const name of Object.keys(changes)) if (changes[name] === undefined) delete process.env[name]
  process.chdir(cwd)
  process.argv = [process.execPath, main, ...args]
  process.exitCode = undefined
  await import(`${main}?call=${calls++}`)
  const code = process.exitCode ?? 0
  process.exitCode = undefined
  for (const event of ['uncaughtException', 'SIGINT', 'SIGTERM']) process.removeAllListeners(event)
  for (const listener of process.listeners('warning')) if (!ofNode.includes(listener)) process.off('warning', listener)
  process.send({ code, stdout: Buffer.concat(stdout), stderr: Buffer.concat(stderr) })
})
