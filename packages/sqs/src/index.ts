export { AccessKeys } from './signing/access-keys.js'
