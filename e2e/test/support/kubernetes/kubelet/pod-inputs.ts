import { chmodSync, chownSync, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { IContainer, IEnvVarSource, IKeyToPath, IPersistentVolumeClaim, IPod, IVolume } from 'kubernetes-models/v1'
import type { ControlPlane } from '../control-plane.js'

/** An object that a pod names does not exist yet. The pod waits for it. */
export class MissingObject extends Error {}

/** Replaces each `$(NAME)` that `env` has, and `$$` by `$`. */
export function expand(text: string, env: Readonly<Record<string, string>>): string {
  return text.replace(/\$\$|\$\(([^)]+)\)/g, (all, name?: string) => (name === undefined ? '$' : (env[name] ?? all)))
}

/**
 * The variables and volumes of a pod, from its spec and the objects that it names. Methods throw {@link MissingObject},
 * or an `Error` for a part of the API that is not implemented here.
 */
export class PodInputs {
  readonly #plane: ControlPlane
  readonly #pod: IPod
  readonly #directory: string

  /** @param directory  gets the folders of volumes. Those of claims outlive the pod */
  constructor(plane: ControlPlane, pod: IPod, directory: string) {
    this.#plane = plane
    this.#pod = pod
    this.#directory = directory
  }

  async env(container: IContainer): Promise<Record<string, string>> {
    const env: Record<string, string> = {}
    if (container.envFrom) throw unknown(container.envFrom)
    for (const { name, value = '', valueFrom } of container.env ?? []) {
      const found = valueFrom ? await this.#valueFrom(valueFrom) : expand(value, env)
      if (found !== undefined) env[name] = found
    }
    return env
  }

  /** Makes the folder of a volume, unless it is that of a claim and exists. */
  async folder(volume: IVolume): Promise<string> {
    const { name, persistentVolumeClaim, emptyDir, secret, configMap, projected } = volume
    if (persistentVolumeClaim) return this.#claimFolder(persistentVolumeClaim.claimName)
    const folder = join(this.#directory, this.#pod.metadata!.uid!, name)
    this.#makeFolder(folder, emptyDir ? 0o777 : 0o755)
    // Pods cannot reach the API server, so the volume with the token of their service account stays empty.
    if (emptyDir || name.startsWith('kube-api-access-')) return folder
    for (const each of projected?.sources ?? [
      { secret: secret && { ...secret, name: secret.secretName! }, configMap },
    ]) {
      const source = each.secret ?? each.configMap
      if (source === undefined) throw unknown(volume)
      const data = await this.#data(each.secret ? 'secrets' : 'configmaps', source)
      this.#write(folder, data, source.items, (projected ?? secret ?? configMap)!.defaultMode!)
    }
    return folder
  }

  async #valueFrom(source: IEnvVarSource): Promise<string | undefined> {
    const { secretKeyRef, configMapKeyRef, fieldRef } = source
    const reference = secretKeyRef ?? configMapKeyRef
    if (reference) {
      const value = (await this.#data(secretKeyRef ? 'secrets' : 'configmaps', reference))[reference.key]
      if (value === undefined && !reference.optional)
        throw new MissingObject(`no ${reference.key} in ${reference.name}`)
      return value?.toString()
    }
    const [, field] = /^metadata\.(name|namespace|uid)$/.exec(fieldRef?.fieldPath ?? '') ?? []
    if (field === undefined) throw unknown(source)
    return this.#pod.metadata![field as 'name' | 'namespace' | 'uid']
  }

  /** The content of a secret or a config map. */
  async #data(
    kind: string,
    { name, optional }: { name?: string; optional?: boolean },
  ): Promise<Record<string, Buffer>> {
    const found = await this.#plane.call<{ data?: Record<string, string> }>('GET', this.#path(kind, name!))
    if (found === undefined && !optional) throw new MissingObject(`no ${name} among the ${kind}`)
    const encoding = kind === 'secrets' ? 'base64' : 'utf8'
    return Object.fromEntries(
      Object.entries(found?.data ?? {}).map(([key, text]) => [key, Buffer.from(text, encoding)]),
    )
  }

  /** A new claim is like a fresh ext4: it belongs to root, and has `lost+found`. */
  async #claimFolder(name: string): Promise<string> {
    const claim = await this.#plane.call<IPersistentVolumeClaim>('GET', this.#path('persistentvolumeclaims', name))
    if (claim === undefined || claim.metadata!.deletionTimestamp) throw new MissingObject(`no claim ${name}`)
    const folder = join(this.#directory, claim.metadata!.uid!)
    if (existsSync(folder)) return folder
    this.#makeFolder(folder, 0o755)
    this.#makeFolder(join(folder, 'lost+found'), 0o700)
    return folder
  }

  #makeFolder(path: string, mode: number): void {
    mkdirSync(path, { recursive: true })
    this.#share(path, mode, 0o2070)
  }

  #write(folder: string, data: Record<string, Buffer>, chosen: IKeyToPath[] | undefined, defaultMode: number): void {
    const items = chosen ?? Object.keys(data).map((key): IKeyToPath => ({ key, path: key }))
    for (const { key, path, mode = defaultMode } of items) {
      if (data[key] === undefined) throw new MissingObject(`no key ${key} for a volume`)
      const file = join(folder, path)
      mkdirSync(dirname(file), { recursive: true })
      writeFileSync(file, data[key])
      this.#share(file, mode, 0o440)
    }
  }

  /** Sets the mode. If the pod has an `fsGroup`, gives the file to that group, with `groupMode` added. */
  #share(path: string, mode: number, groupMode: number): void {
    const group = this.#pod.spec!.securityContext?.fsGroup
    if (group !== undefined) chownSync(path, 0, group)
    chmodSync(path, group === undefined ? mode : mode | groupMode)
  }

  #path(kind: string, name: string): string {
    return `/api/v1/namespaces/${this.#pod.metadata!.namespace}/${kind}/${name}`
  }
}

function unknown(part: object): Error {
  return new Error(`the kubelet of the tests does not implement ${JSON.stringify(part)}`)
}
