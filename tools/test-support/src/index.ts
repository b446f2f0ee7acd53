export { filesWith } from './files-with.js'
export * from './free-port.js'
