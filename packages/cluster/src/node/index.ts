export { ClientLinks } from './client-links.js'
export { EtcdCoordinator } from './etcd-coordinator.js'
export type { LinkTls } from './link-tls.js'
export { TcpTransport } from './tcp-transport.js'
