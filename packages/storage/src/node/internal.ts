// For the other packages of GoMQ. Unstable: any release may change it.

export { isUrl, openStore } from './archive/open-store.js'
