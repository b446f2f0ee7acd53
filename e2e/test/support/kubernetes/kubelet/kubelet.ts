import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { IEndpointSlice } from 'kubernetes-models/discovery.k8s.io/v1'
import type { IPersistentVolumeClaim, IPod } from 'kubernetes-models/v1'
import type { ControlPlane } from '../control-plane.js'
import { PodInputs } from './pod-inputs.js'
import { PodNetwork } from './pod-network.js'
import { PodWorker } from './pod-worker.js'
import { hostsFile } from './service-names.js'

const NODE = 'the-node'
const SYNC_MS = 200

/**
 * A stand-in for the scheduler, the kubelet, storage and DNS: it binds every pod to one node, runs it from its spec as
 * local processes, and reports its status. It ignores affinity, limits of resources, and network policies. An error of
 * its own is an unhandled rejection, which fails the run.
 */
export class Kubelet implements AsyncDisposable {
  /** Called for each new pod, before its first container starts. */
  beforeStart: ((worker: PodWorker) => void) | undefined
  /** Called when the `preStop` hook of a pod has ended. The pod's SIGTERM waits for it. */
  beforeSignal: ((worker: PodWorker) => Promise<void>) | undefined
  /** The output of all containers and what happened to them, each line with its time and pod. */
  readonly journal: string[] = []
  readonly #plane: ControlPlane
  readonly #directory: string
  readonly #network: PodNetwork
  /** By the pod's uid. */
  readonly #workers = new Map<string, PodWorker>()
  readonly #reported = new WeakMap<PodWorker, string>()
  /** The uids of the claims that have a volume. */
  readonly #provisioned = new Set<string>()
  readonly #syncing: Promise<void>
  #isClosed = false

  private constructor(plane: ControlPlane, directory: string, network: PodNetwork) {
    this.#plane = plane
    this.#directory = directory
    this.#network = network
    this.#syncing = (async () => {
      for (; !this.#isClosed; await delay(SYNC_MS)) await this.#sync()
    })()
  }

  static async start(plane: ControlPlane): Promise<Kubelet> {
    await plane.call('POST', '/api/v1/nodes', { metadata: { name: NODE } })
    const directory = mkdtempSync(join(tmpdir(), 'gomq-kubelet-'))
    return new Kubelet(plane, directory, await PodNetwork.start(directory))
  }

  /** The pods of a namespace that have not ended. */
  workers(namespace: string): PodWorker[] {
    return [...this.#workers.values()].filter(({ pod, hasEnded }) => !hasEnded && pod.metadata!.namespace === namespace)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    await Promise.allSettled([this.#syncing])
    await Promise.allSettled([...this.#workers.values()].flatMap((worker) => [worker.stop(0), worker.ended]))
    this.#network[Symbol.dispose]()
    rmSync(this.#directory, { recursive: true, force: true })
  }

  async #sync(): Promise<void> {
    const pods = await this.#list<IPod>('/api/v1/pods')
    const slices = await this.#list<IEndpointSlice>('/apis/discovery.k8s.io/v1/endpointslices')
    for (const namespace of new Set(pods.map(({ metadata }) => metadata!.namespace!))) {
      const folder = this.#hostsFolder(namespace)
      mkdirSync(folder, { recursive: true })
      writeFileSync(join(folder, 'next'), hostsFile(slices, namespace))
      renameSync(join(folder, 'next'), join(folder, 'hosts'))
    }
    for (const claim of await this.#list<IPersistentVolumeClaim>('/api/v1/persistentvolumeclaims'))
      await this.#provision(claim)
    for (const [uid, worker] of this.#workers) {
      if (pods.some(({ metadata }) => metadata!.uid === uid)) continue
      await worker.stop(0)
      // Until it has ended, it needs the network.
      if (worker.hasEnded) this.#workers.delete(uid)
    }
    // A conflict means that the pod was changed or replaced since the list. The next round sees that.
    for (const pod of pods)
      await this.#syncPod(pod).catch((error) => {
        if (!/"code":409|metadata\.uid/.test(error.message)) throw error
      })
  }

  async #syncPod(pod: IPod): Promise<void> {
    const { name, namespace, uid, deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata!
    const path = `/api/v1/namespaces/${namespace}/pods/${name}`
    if (pod.spec!.nodeName === undefined) {
      if (deletionTimestamp === undefined && this.#areClaimsFree(pod))
        await this.#plane.call('POST', `${path}/binding`, { metadata: { name, uid }, target: { name: NODE } })
      return
    }
    const worker = this.#workers.get(uid!) ?? (await this.#startWorker(pod))
    if (deletionTimestamp !== undefined) void worker.stop(deletionGracePeriodSeconds!)
    const { status, hasEnded } = worker
    if (this.#reported.get(worker) !== JSON.stringify(status)) {
      await this.#plane.call('PATCH', `${path}/status`, { metadata: { uid }, status: withTimes(status, pod) })
      this.#reported.set(worker, JSON.stringify(status))
    }
    if (deletionTimestamp !== undefined && hasEnded)
      await this.#plane.call('DELETE', path, { gracePeriodSeconds: 0, preconditions: { uid } })
  }

  /** Gives a claim a volume, because `helm --wait` waits until the claims of a chart are bound. */
  async #provision({ metadata, spec }: IPersistentVolumeClaim): Promise<void> {
    const { name, namespace, uid } = metadata!
    if (this.#provisioned.has(uid!)) return
    this.#provisioned.add(uid!)
    await this.#plane.call('POST', '/api/v1/persistentvolumes', {
      metadata: { name: uid },
      spec: {
        ...{ claimRef: { name, namespace, uid }, hostPath: { path: join(this.#directory, uid!) } },
        ...{ accessModes: spec!.accessModes, capacity: spec!.resources!.requests },
      },
    })
  }

  /** A volume is attached to one node at a time, and in a real cluster each pod may be on another node. */
  #areClaimsFree(pod: IPod): boolean {
    const claimsOf = ({ spec }: IPod) =>
      (spec!.volumes ?? []).flatMap((each) => each.persistentVolumeClaim?.claimName ?? [])
    const used = this.workers(pod.metadata!.namespace!).flatMap((worker) => claimsOf(worker.pod))
    return claimsOf(pod).every((claim) => !used.includes(claim))
  }

  async #startWorker(pod: IPod): Promise<PodWorker> {
    const { name, namespace, uid } = pod.metadata!
    const worker: PodWorker = new PodWorker(pod, await this.#network.addPod(), {
      network: this.#network,
      directory: this.#directory,
      hostsFolder: this.#hostsFolder(namespace!),
      inputs: new PodInputs(this.#plane, pod, this.#directory),
      beforeSignal: async () => this.beforeSignal?.(worker),
      log: (text) => {
        const time = new Date().toISOString().slice(11, 23)
        for (const line of text.trimEnd().split('\n')) this.journal.push(`${time} ${name}: ${line}`)
      },
    })
    this.#workers.set(uid!, worker)
    this.beforeStart?.(worker)
    return worker
  }

  #hostsFolder(namespace: string): string {
    return join(this.#directory, 'hosts', namespace)
  }

  async #list<Item>(path: string): Promise<Item[]> {
    return (await this.#plane.call<{ items: Item[] }>('GET', path))!.items
  }
}

/** Gives each condition the time of its last change, which `minReadySeconds` counts from. */
function withTimes(status: NonNullable<IPod['status']>, before: IPod): object {
  const conditions = status.conditions!.map((condition) => {
    const same = before.status?.conditions?.find(
      ({ type, status }) => type === condition.type && status === condition.status,
    )
    return { ...condition, lastTransitionTime: same?.lastTransitionTime ?? new Date().toISOString() }
  })
  return { ...status, conditions }
}
