// For the other packages of GoMQ. Unstable: any release may change it.

export { EXPIRY_MARGIN_MS } from './limits.js'
export { readNewestSnapshot, removeRejectedSnapshots } from './snapshot.js'
