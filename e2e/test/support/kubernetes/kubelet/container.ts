import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs'
import { constants } from 'node:os'
import { dirname, join } from 'node:path'
import type { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import type { Finished } from '../../installing/packed-project.js'
import type { Image } from './images.js'

/** A folder of this machine in a container. */
export interface Mount {
  readonly source: string
  readonly path: string
  readonly isReadOnly: boolean
}

/** All that a container's process starts with. */
export interface ContainerPlan {
  readonly image: Image
  readonly command: readonly string[]
  readonly env: Readonly<Record<string, string>>
  readonly workingDirectory: string
  readonly user: number
  /** The first is the primary group. */
  readonly groups: readonly number[]
  readonly isRootReadOnly: boolean
  readonly mounts: readonly Mount[]
  readonly hostname: string
  /** A folder with the file `hosts`, which may be replaced while the container runs. */
  readonly hostsFolder: string
  /** A process in the pod's network namespace. */
  readonly networkPid: number
}

/** Every container has this machine's libraries and basic tools. */
const SYSTEM = ['/usr', '/bin', '/lib', '/lib64'].filter((path) => existsSync(path))

/** Runs as process 1 of the new namespaces. The machine's /proc tells it the id that it has outside. */
const SET_UP = `set -e
mount --no-mtab --all --fstab "$1.fstab"
mount --no-mtab -o "remount,bind,$2" "$1"
hostname "$3"
read pid rest < /proc/self/stat
echo $pid >&3
shift 3
exec "$@" 3>&-`

/** A process with its own root, mounts, process ids and user, in a pod's network. It ends with the test's process. */
export class Container {
  /** Resolves with the exit code when the process has ended. */
  readonly exited: Promise<number>
  readonly #plan: ContainerPlan
  readonly #root: string
  /** The id outside of process 1; 0 if the set-up has failed. */
  readonly #pid: Promise<number>
  #isRunning = true
  #lastSignal: 'SIGTERM' | 'SIGKILL' | undefined

  /** @param directory  gets a folder for the container's root */
  constructor(plan: ContainerPlan, directory: string, handleOutput: (text: string) => void) {
    this.#plan = plan
    this.#root = makeRoot(plan, directory)
    const child = spawn(
      'setpriv',
      [
        ...['--pdeathsig=KILL', 'nsenter', `--target=${plan.networkPid}`, '--net'],
        ...['unshare', '--mount', '--propagation=private', '--uts', '--pid', '--kill-child'],
        ...['sh', '-c', SET_UP, 'sh', this.#root, plan.isRootReadOnly ? 'ro' : 'rw', plan.hostname],
        ...this.#inRoot(plan.command),
      ],
      { stdio: ['ignore', 'pipe', 'pipe', 'pipe'] },
    )
    for (const stream of [child.stdout!, child.stderr!]) stream.setEncoding('utf8').on('data', handleOutput)
    this.#pid = new Promise((resolve) =>
      (child.stdio[3] as Readable).once('data', (line) => resolve(Number(line))).once('close', () => resolve(0)),
    )
    this.exited = once(child, 'close').then(([code, signal]) => {
      this.#isRunning = false
      return this.#lastSignal === 'SIGKILL' ? exitCodeOf(null, 'SIGKILL') : exitCodeOf(code, signal)
    })
  }

  get isRunning(): boolean {
    return this.#isRunning
  }

  get isSignalled(): boolean {
    return this.#lastSignal !== undefined
  }

  /** Sends a signal to process 1. When that process ends, all others in the container end too. */
  async signal(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const pid = await this.#pid
    if (pid === 0 || !this.#isRunning) return
    try {
      process.kill(pid, signal)
      this.#lastSignal = signal
    } catch {
      // The process has just ended.
    }
  }

  /** Starts a further process in the container. */
  async spawn(command: readonly string[]): Promise<ChildProcessWithoutNullStreams> {
    const namespaces = [`--target=${await this.#pid}`, '--net', '--mount', '--uts', '--pid']
    return spawn('nsenter', [...namespaces, ...this.#inRoot(command)])
  }

  /** Runs a further process in the container until it ends, or until `signal` kills it. */
  async exec(command: readonly string[], signal?: AbortSignal): Promise<Finished> {
    const child = await this.spawn(command)
    child.stdin.end()
    signal?.addEventListener('abort', () => child.kill('SIGKILL'))
    const [stdout, stderr, [code, by]] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, 'exit'),
    ])
    return { code: exitCodeOf(code, by), stdout, stderr }
  }

  #inRoot(command: readonly string[]): string[] {
    const { user, groups, workingDirectory, env } = this.#plan
    return [
      ...['chroot', this.#root, '/usr/bin/setpriv', `--reuid=${user}`, `--regid=${groups[0]}`, `--groups=${groups}`],
      // A change of the user clears the signal that `unshare --kill-child` has set.
      ...['--no-new-privs', '--pdeathsig=KILL', '/usr/bin/env', '-i', `--chdir=${workingDirectory}`],
      ...Object.entries(env).map(([name, value]) => `${name}=${value}`),
      ...command,
    ]
  }
}

function exitCodeOf(code: number | null, signal: NodeJS.Signals | null): number {
  return code ?? 128 + constants.signals[signal!]
}

/** Makes the root's own files, and beside it the table of its mounts. The mounts exist only inside the container. */
function makeRoot({ image, mounts, hostsFolder }: ContainerPlan, directory: string): string {
  const own = mkdtempSync(join(directory, 'container-'))
  const root = join(own, 'root')
  // /usr is the machine's, so the image's /usr/local is a mount over it.
  const local = join(own, 'usr/local')
  for (const folder of [join(root, 'etc'), join(root, 'tmp'), local]) mkdirSync(folder, { recursive: true })
  writeFileSync(join(root, 'etc/nsswitch.conf'), 'hosts: files\n')
  writeFileSync(join(root, 'etc/host.conf'), 'multi on\n')
  for (const [path, target] of Object.entries({ ...image.links, '/etc/hosts': '/etc/names/hosts' })) {
    const link = join(path.startsWith('/usr/local/') ? own : root, path)
    mkdirSync(dirname(link), { recursive: true })
    symlinkSync(target, link)
  }
  const system = Object.fromEntries([...SYSTEM, '/dev'].map((path) => [path, path]))
  const folders = { ...system, '/usr/local': local, '/etc/names': hostsFolder }
  const readOnly = (all: object) => Object.entries(all).map(([path, source]) => ({ source, path, isReadOnly: true }))
  // The checkout may be below a volume's path, such as /tmp, so the image's folders come last.
  const table = [
    { source: root, path: '/', isReadOnly: false },
    ...readOnly(folders),
    ...mounts,
    ...readOnly(image.folders),
  ]
  const field = (path: string) => path.replaceAll(' ', '\\040')
  const lines = table.map(
    ({ source, path, isReadOnly }) =>
      `${field(source)} ${field(join(root, path))} none bind,X-mount.mkdir,${isReadOnly ? 'ro' : 'rw'}\n`,
  )
  writeFileSync(`${root}.fstab`, `${lines.join('')}proc ${field(root)}/proc proc X-mount.mkdir\n`)
  return root
}
