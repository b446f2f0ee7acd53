// For the other packages of GoMQ. Unstable: any release may change it.

export { localMembers } from './local-members.js'
export * from './real-timers.js'
