export * from './stop-wait.js'
