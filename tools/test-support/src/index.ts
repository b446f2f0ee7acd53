export { filesWith } from './files-with.js'
