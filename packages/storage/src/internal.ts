// For the other packages of GoMQ. Unstable: any release may change it.
export { readNewestSnapshot, removeRejectedSnapshots } from './snapshot.js'
