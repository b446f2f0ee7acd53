import type { ControlPlane } from './control-plane.js'

const KINDS = {
  'cert-manager.io/v1': ['Certificate', 'Issuer'],
  'monitoring.coreos.com/v1': ['ServiceMonitor', 'PrometheusRule'],
}

/** Lets the API server store the objects of the operators that the chart uses. It checks only their metadata. */
export async function defineCustomKinds(plane: ControlPlane): Promise<void> {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }
  for (const [apiVersion, kinds] of Object.entries(KINDS))
    for (const kind of kinds) {
      const [group, name] = apiVersion.split('/')
      const plural = `${kind.toLowerCase()}s`
      const versions = [{ name, served: true, storage: true, schema }]
      await plane.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
        metadata: { name: `${plural}.${group}` },
        spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
      })
    }
  await plane.kubectl(['wait', 'customresourcedefinitions', '--all', '--for=condition=Established', '--timeout=2m'])
}
