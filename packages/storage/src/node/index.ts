export { isUrl, openStore } from './archive/open-store.js'
export { DescriptorWait } from './descriptor-wait.js'
export { nodeFileSystem, PRIVATE_MODE } from './node-file-system.js'
export { createWorkerCleaner } from './worker-cleaner.js'
