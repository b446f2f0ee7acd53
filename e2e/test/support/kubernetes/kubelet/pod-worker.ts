import { request } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { connect as connectTls } from 'node:tls'
import type { IContainer, IContainerStatus, ILifecycleHandler, IPod, IProbe } from 'kubernetes-models/v1'
import { Container, type ContainerPlan } from './container.js'
import { imageOf } from './images.js'
import { expand, MissingObject, type PodInputs } from './pod-inputs.js'
import type { PodLink, PodNetwork } from './pod-network.js'

/** The wait before a container starts again. Kubernetes waits longer each time. */
const RESTART_MS = 1_000

/** What a pod needs from its node. */
export interface PodHost {
  readonly network: PodNetwork
  readonly directory: string
  readonly hostsFolder: string
  readonly inputs: PodInputs
  /** Called when the `preStop` hook of a container has ended. SIGTERM waits for it. */
  beforeSignal(): Promise<void>
  log(text: string): void
}

/** One container of the spec, over all its starts. */
interface Slot {
  readonly spec: IContainer
  readonly isInit: boolean
  container?: Container
  starts: number
  exitCode?: number | undefined
  isStarted: boolean
  isReady: boolean
}

/** The life of one pod: init containers, containers with their probes and restarts, and the graceful stop. */
export class PodWorker {
  readonly pod: IPod
  readonly link: PodLink
  /** Resolves when no container runs or will run. */
  readonly ended: Promise<void>
  readonly #host: PodHost
  readonly #slots: readonly Slot[]
  readonly #folders = new Map<string, string>()
  #isStopping = false
  #hasEnded = false
  #isDown = false

  constructor(pod: IPod, link: PodLink, host: PodHost) {
    this.pod = pod
    this.link = link
    this.#host = host
    const { initContainers = [], containers } = pod.spec!
    this.#slots = [...initContainers, ...containers].map((spec) => ({
      ...{ spec, isInit: initContainers.includes(spec) },
      ...{ starts: 0, isStarted: false, isReady: false },
    }))
    this.ended = this.#run().finally(() => {
      this.#hasEnded = true
      link.close()
    })
  }

  get name(): string {
    return this.pod.metadata!.name!
  }

  /** Whether the pod was told to stop. Its containers may still run. */
  get isStopping(): boolean {
    return this.#isStopping
  }

  get hasEnded(): boolean {
    return this.#hasEnded
  }

  /** The first container that runs, init containers left out. */
  get container(): Container | undefined {
    return this.#slots.find(({ isInit, container }) => !isInit && container?.isRunning)?.container
  }

  /** The pod's `status`, without the times of its conditions. */
  get status(): NonNullable<IPod['status']> {
    const [inits, mains] = [true, false].map((wanted) => this.#slots.filter(({ isInit }) => isInit === wanted))
    const isReady = mains!.every((slot) => slot.isReady)
    const isInitialized = inits!.every(({ exitCode }) => exitCode === 0)
    const conditions = { PodScheduled: true, Initialized: isInitialized, ContainersReady: isReady, Ready: isReady }
    const result = this.#slots.every(({ exitCode }) => exitCode === 0) ? 'Succeeded' : 'Failed'
    return {
      phase: this.#hasEnded ? result : mains!.every(({ starts }) => starts > 0) ? 'Running' : 'Pending',
      podIP: this.link.address,
      podIPs: [{ ip: this.link.address }],
      conditions: Object.entries(conditions).map(([type, holds]) => ({ type, status: holds ? 'True' : 'False' })),
      initContainerStatuses: inits!.map(statusOf),
      containerStatuses: mains!.map(statusOf),
    }
  }

  /** Stops the containers as Kubernetes does. A further call does nothing, unless it has no grace period. */
  async stop(graceSeconds: number): Promise<void> {
    if (this.#isStopping && graceSeconds > 0) return
    this.#isStopping = true
    await Promise.all(this.#slots.map((slot) => this.#stopContainer(slot, graceSeconds)))
  }

  /** Kills the containers. They do not start again until {@link recover}. */
  async crash(): Promise<void> {
    this.#isDown = true
    await Promise.all(this.#slots.map((slot) => this.#stopContainer(slot, 0)))
  }

  recover(): void {
    this.#isDown = false
  }

  /** Sends an HTTP request from the node to a port of the pod. Like a probe, it does not check a certificate. */
  async get(
    port: number,
    path: string,
    { isTls = false, headers = {}, signal = new AbortController().signal } = {},
  ): Promise<{ status: number; body: string }> {
    const plain = await this.#host.network.connect(this.link.address, port, signal)
    const socket = isTls ? connectTls({ socket: plain, rejectUnauthorized: false }) : plain
    return new Promise((resolve, reject) =>
      request({ host: this.link.address, port, path, headers, createConnection: () => socket }, (answer) =>
        resolve(text(answer).then((body) => ({ status: answer.statusCode!, body }))),
      )
        .on('error', reject)
        .end(),
    )
  }

  async #run(): Promise<void> {
    for (const slot of this.#slots.filter(({ isInit }) => isInit)) {
      await this.#keepRunning(slot)
      if (slot.exitCode !== 0) return
    }
    await Promise.all(this.#slots.filter(({ isInit }) => !isInit).map((slot) => this.#keepRunning(slot)))
  }

  async #keepRunning(slot: Slot): Promise<void> {
    const policy = this.pod.spec!.restartPolicy
    for (; !this.#isStopping; await delay(RESTART_MS)) {
      const plan = await this.#plan(slot.spec).catch((error) => {
        if (!(error instanceof MissingObject)) throw error
        this.#host.log(`waits: ${error.message}`)
      })
      if (plan === undefined || this.#isDown || this.#isStopping) continue
      const container = new Container(plan, this.#host.directory, this.#host.log)
      Object.assign(slot, { container, starts: slot.starts + 1, exitCode: undefined })
      this.#host.log(`${slot.spec.name} starts at ${this.link.address}`)
      const probing = new AbortController()
      if (!slot.isInit) void this.#probe(slot, probing.signal)
      const exitCode = await container.exited
      probing.abort()
      Object.assign(slot, { exitCode, isStarted: false, isReady: false })
      this.#host.log(`${slot.spec.name} has ended with ${exitCode}`)
      if (this.#isStopping || policy === 'Never' || (exitCode === 0 && (slot.isInit || policy === 'OnFailure'))) return
    }
  }

  async #plan(spec: IContainer): Promise<ContainerPlan> {
    const { inputs, hostsFolder } = this.#host
    const { volumes = [], securityContext, hostname = this.name } = this.pod.spec!
    for (const volume of volumes)
      if (!this.#folders.has(volume.name)) this.#folders.set(volume.name, await inputs.folder(volume))
    const image = imageOf(spec.image!)
    const env = await inputs.env(spec)
    const security = { ...securityContext, ...spec.securityContext }
    const expanded = (words?: string[]) => words?.map((word) => expand(word, env))
    return {
      ...{ image, hostname, hostsFolder, networkPid: this.link.pid, workingDirectory: spec.workingDir ?? '/' },
      command: [...(expanded(spec.command) ?? image.entrypoint), ...(expanded(spec.args) ?? [])],
      env: { ...image.env, HOSTNAME: hostname, HOME: '/', ...env },
      user: security.runAsUser ?? image.user,
      groups: [security.runAsGroup ?? image.user, ...(security.fsGroup === undefined ? [] : [security.fsGroup])],
      isRootReadOnly: security.readOnlyRootFilesystem ?? false,
      mounts: (spec.volumeMounts ?? []).map(({ name, mountPath, readOnly = false, subPath }) => {
        if (subPath) throw new Error('the kubelet of the tests does not implement subPath')
        const { secret, configMap, projected } = volumes.find((volume) => volume.name === name)!
        return {
          source: this.#folders.get(name)!,
          path: mountPath,
          isReadOnly: readOnly || !!(secret ?? configMap ?? projected),
        }
      }),
    }
  }

  /** Runs the probes of one start of a container, until `signal` is aborted. */
  async #probe(slot: Slot, signal: AbortSignal): Promise<void> {
    const { startupProbe, livenessProbe, readinessProbe } = slot.spec
    const restart = () => {
      this.#host.log(`${slot.spec.name} has failed a probe`)
      return this.#stopContainer(slot, this.pod.spec!.terminationGracePeriodSeconds!)
    }
    for await (const isStarted of this.#results(slot, startupProbe, signal)) {
      if (!isStarted) return restart()
      break
    }
    slot.isStarted = !signal.aborted
    void (async () => {
      for await (const isAlive of this.#results(slot, livenessProbe, signal))
        if (!isAlive && !this.#isStopping) return restart()
    })()
    for await (const isReady of this.#results(slot, readinessProbe, signal)) slot.isReady = isReady
  }

  /** Yields the result of a probe whenever it has reached its threshold. Without a probe, yields true once. */
  async *#results(slot: Slot, probe: IProbe | undefined, signal: AbortSignal): AsyncGenerator<boolean> {
    if (probe === undefined) return signal.aborted ? undefined : yield true
    const wait = (seconds = 0) => delay(seconds * 1000, undefined, { signal }).catch(() => {})
    let [last, inARow] = [false, 0]
    // Kubernetes begins at a random moment of the first period.
    await wait(Math.max(probe.initialDelaySeconds ?? 0, probe.periodSeconds! / 2))
    for (; !signal.aborted; await wait(probe.periodSeconds)) {
      const result = await this.#act(slot, probe, AbortSignal.timeout(probe.timeoutSeconds! * 1000))
      ;[last, inARow] = [result, result === last ? inARow + 1 : 1]
      if (!signal.aborted && inARow >= (result ? probe.successThreshold! : probe.failureThreshold!)) yield result
    }
  }

  /** Runs the action of a probe or a hook. @returns whether it has succeeded */
  async #act({ spec, container }: Slot, action: IProbe & ILifecycleHandler, signal: AbortSignal): Promise<boolean> {
    const { exec, httpGet, tcpSocket, sleep } = action
    const portOf = (port: string | number) =>
      spec.ports?.find(({ name }) => name === port)?.containerPort ?? Number(port)
    try {
      if (exec) {
        const { code, stdout, stderr } = await container!.exec(exec.command!, signal)
        this.#host.log(`${exec.command!.join(' ')} has ended with ${code}\n${stdout}${stderr}`)
        return code === 0
      }
      if (httpGet) {
        const headers = Object.fromEntries((httpGet.httpHeaders ?? []).map(({ name, value }) => [name, value]))
        const options = { isTls: httpGet.scheme === 'HTTPS', headers, signal }
        return (await this.get(portOf(httpGet.port), httpGet.path!, options)).status < 400
      }
      if (tcpSocket) (await this.#host.network.connect(this.link.address, portOf(tcpSocket.port), signal)).destroy()
      if (sleep) await delay(sleep.seconds * 1000, undefined, { signal })
      return (tcpSocket ?? sleep) !== undefined
    } catch {
      return false
    }
  }

  /** The hook and the process share the grace period, but the process gets at least 2 s after its SIGTERM. */
  async #stopContainer(slot: Slot, graceSeconds: number): Promise<void> {
    const { container, spec } = slot
    if (!container?.isRunning) return
    if (graceSeconds > 0) {
      const endMs = Date.now() + graceSeconds * 1000
      this.#host.log(`${spec.name} is told to stop`)
      if (spec.lifecycle?.preStop)
        await this.#act(slot, spec.lifecycle.preStop, AbortSignal.timeout(graceSeconds * 1000))
      if (container.isRunning) await this.#host.beforeSignal()
      await container.signal('SIGTERM')
      await Promise.race([container.exited, delay(Math.max(2_000, endMs - Date.now()), undefined, { ref: false })])
    }
    await container.signal('SIGKILL')
    await container.exited
  }
}

function statusOf({ spec, starts, exitCode, isStarted, isReady }: Slot): IContainerStatus {
  const state = exitCode !== undefined ? { terminated: { exitCode } } : starts > 0 ? { running: {} } : { waiting: {} }
  return {
    ...{ name: spec.name, image: spec.image!, imageID: '', state },
    ...{ started: isStarted, ready: isReady, restartCount: Math.max(0, starts - 1) },
  }
}
