import type { IEndpointSlice } from 'kubernetes-models/discovery.k8s.io/v1'

/**
 * The `/etc/hosts` of the pods in a namespace, which stands for DNS and kube-proxy. The name of a service leads
 * straight to its ready pods, so the service's ports must be those of the pods.
 */
export function hostsFile(slices: readonly IEndpointSlice[], namespace: string): string {
  const lines = ['127.0.0.1 localhost']
  for (const { metadata, endpoints } of slices) {
    const service = metadata!.labels!['kubernetes.io/service-name']!
    const domains = ['.svc.cluster.local', '.svc', ''].map((end) => `.${metadata!.namespace}${end}`)
    if (metadata!.namespace === namespace) domains.push('')
    for (const { addresses, hostname, conditions } of endpoints ?? []) {
      if (!conditions?.ready) continue
      const names = hostname === undefined ? [service] : [`${hostname}.${service}`, service]
      lines.push([addresses[0], ...names.flatMap((name) => domains.map((domain) => name + domain))].join(' '))
    }
  }
  return `${lines.join('\n')}\n`
}
