export { SimDisk } from './sim-disk.js'
