import type { ClusterInfo } from '@gomq/api'
import { missing } from '@gomq/test-support/node'
import { afterAll, beforeAll, beforeEach, onTestFailed, onTestFinished } from 'vitest'
import { finish } from '../installing/packed-project.js'
import { until } from '../until.js'
import { ClientPod } from './client-pod.js'
import { ControlPlane, controlPlaneMissing } from './control-plane.js'
import { Kubelet } from './kubelet/kubelet.js'
import { namespacesMissing } from './kubelet/pod-network.js'
import type { PodWorker } from './kubelet/pod-worker.js'

/** The name of the StatefulSet and the Secret of the release `mq`. */
export const NAME = 'mq-gomq'
/** How long `helm` and `kubectl` may wait. It only guards against hanging. */
export const TIMEOUT = '--timeout=8m'

/** The `securityContext` of a container that meets the `restricted` pod standard. */
export const RESTRICTED: object = {
  ...{ runAsNonRoot: true, runAsUser: 1000, allowPrivilegeEscalation: false },
  ...{ capabilities: { drop: ['ALL'] }, seccompProfile: { type: 'RuntimeDefault' } },
}

/** What was true when a broker's `preStop` hook had ended, just before its SIGTERM. */
export interface Signalled {
  readonly broker: string
  /** The other brokers that ran and were in the in-sync set. */
  readonly othersInSync: readonly string[]
}

/**
 * Gives the tests of a file one Kubernetes, or skips them if none can run here.
 * @returns a function that makes a namespace for the current test, which `helm` and `kubectl` then use
 */
export function useKubernetes(): () => Promise<ChartRelease> {
  const reason = controlPlaneMissing ?? missing('ip') ?? namespacesMissing()
  let plane: ControlPlane | undefined
  let kubelet: Kubelet | undefined
  let namespaces = 0
  beforeEach(({ skip }) => skip(reason !== undefined, reason))
  beforeAll(async () => {
    if (reason !== undefined) return
    plane = await ControlPlane.start()
    kubelet = await Kubelet.start(plane)
  })
  afterAll(async () => {
    await kubelet?.[Symbol.asyncDispose]()
    await plane?.[Symbol.asyncDispose]()
  })
  return async () => {
    const namespace = `test-${++namespaces}`
    await plane!.createNamespace(namespace)
    await plane!.kubectl(['config', 'set-context', '--current', `--namespace=${namespace}`])
    const release = new ChartRelease(plane!, kubelet!, namespace)
    const { journal } = kubelet!
    journal.length = 0
    kubelet!.beforeStart = undefined
    onTestFailed(() => void process.stderr.write(`${journal.join('\n')}\n`))
    onTestFinished(async () => {
      await release.kubectl('delete', 'statefulsets,jobs,pods', '--all', '--force', '--grace-period=0')
    })
    return release
  }
}

/** The release `mq` of the chart, in a namespace of its own that enforces the `restricted` pod standard. */
export class ChartRelease {
  readonly kubelet: Kubelet
  readonly namespace: string
  readonly plane: ControlPlane

  constructor(plane: ControlPlane, kubelet: Kubelet, namespace: string) {
    this.plane = plane
    this.kubelet = kubelet
    this.namespace = namespace
  }

  helm(...args: string[]): Promise<string> {
    return this.plane.helm(args)
  }

  kubectl(...args: string[]): Promise<string> {
    return this.plane.kubectl(args)
  }

  /** Deletes objects that a StatefulSet makes again. kubectl's own wait can take the new object for the old one. */
  async recreate(...objects: string[]): Promise<void> {
    const uids = () => this.kubectl('get', ...objects, '--ignore-not-found', '--output=jsonpath={..metadata.uid}')
    const old = (await uids()).split(' ')
    await this.kubectl('delete', ...objects, '--wait=false')
    await until(`${objects} are gone`, async () => !(await uids()).split(' ').some((uid) => old.includes(uid)))
  }

  /** Runs the lines of a shell script in `directory`. @throws if one of them fails */
  async shell(script: string, directory: string): Promise<void> {
    const { code, stdout, stderr } = await finish('sh', ['-exc', script], directory, '', this.plane.env)
    if (code !== 0) throw new Error(`the script has ended with ${code}:\n${stdout}${stderr}`)
  }

  /** Installs or upgrades the release with these `--set` values, and waits until it is ready. */
  async deploy(...values: string[]): Promise<void> {
    await this.helm(
      'upgrade',
      '--install',
      'mq',
      './ops/chart',
      '--wait',
      TIMEOUT,
      ...values.map((each) => `--set=${each}`),
    )
  }

  /** The pod of this name, unless it has ended. */
  pod(name: string): PodWorker | undefined {
    return this.kubelet.workers(this.namespace).find((worker) => worker.name === name)
  }

  /** The pods of brokers that have not ended. */
  get brokers(): PodWorker[] {
    return this.kubelet.workers(this.namespace).filter(({ pod }) => pod.metadata!.labels?.['app'] === NAME)
  }

  /** Starts a pod with one container, and waits until it is ready. */
  async startPod(name: string, container: object, spec: object = {}): Promise<PodWorker> {
    await this.plane.call('POST', `/api/v1/namespaces/${this.namespace}/pods`, {
      metadata: { name, labels: { app: name } },
      spec: { containers: [{ name, securityContext: RESTRICTED, ...container }], ...spec },
    })
    await this.kubectl('wait', `pod/${name}`, '--for=condition=Ready', TIMEOUT)
    return this.pod(name)!
  }

  /** Starts a pod whose programs log in as the chart's administrator. */
  async startClient(): Promise<ClientPod> {
    const env = [
      { name: 'GOMQ_CONNECT', value: `gomq://${NAME}-clients:9000` },
      { name: 'GOMQ_HTTP', value: '' },
      { name: 'GOMQ_USERNAME', value: 'admin' },
      { name: 'GOMQ_PASSWORD', valueFrom: { secretKeyRef: { name: NAME, key: 'admin-password' } } },
    ]
    // The stand-in for the image has the whole checkout.
    const spec = { image: 'gomq', command: ['sleep', 'infinity'], workingDir: import.meta.dirname, env }
    const { container } = await this.startPod('client', spec)
    return new ClientPod(container!)
  }

  /** The cluster as its leader sees it, asked through `broker`. @returns undefined if the broker does not answer */
  async cluster(broker: PodWorker): Promise<ClusterInfo | undefined> {
    const path = `/api/v1/namespaces/${this.namespace}/secrets/${NAME}`
    const { data } = (await this.plane.call<{ data: Record<string, string> }>('GET', path))!
    const headers = { authorization: `Basic ${btoa(`admin:${atob(data['admin-password']!)}`)}` }
    const answer = await broker.get(8000, '/v1/cluster', { headers }).catch(() => undefined)
    return answer?.status === 200 ? JSON.parse(answer.body) : undefined
  }

  /** Waits until the cluster stores publishes, and exactly the brokers with these ordinals are in sync. */
  untilInSync(...ordinals: number[]): Promise<void> {
    const names = ordinals.map((ordinal) => `${NAME}-${ordinal}`)
    return until(`${names} are in sync`, async () => {
      const asked = this.pod(names[0]!)
      const cluster = asked && (await this.cluster(asked))
      return cluster?.publishes === 'taken' && String(inSync(cluster)) === String(names)
    })
  }

  /** Runs `action`, and notes the state of the cluster before each SIGTERM that a broker gets meanwhile. */
  async signalsDuring(action: () => Promise<unknown>): Promise<Signalled[]> {
    const signals: Signalled[] = []
    this.kubelet.beforeSignal = async (broker) => {
      if (!this.brokers.includes(broker)) return
      const others = this.brokers.filter((other) => other !== broker && other.container?.isSignalled === false)
      const names = inSync(await this.cluster(broker))
      signals.push({ broker: broker.name, othersInSync: names.filter((id) => others.some(({ name }) => name === id)) })
    }
    await action().finally(() => (this.kubelet.beforeSignal = undefined))
    return signals
  }
}

function inSync(cluster: ClusterInfo | undefined): string[] {
  return (cluster?.brokers ?? []).flatMap(({ id, isInSync }) => (isInSync ? id : [])).sort()
}
