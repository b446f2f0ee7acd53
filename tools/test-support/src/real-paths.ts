import { statSync } from 'node:fs'

// `realpathSync` of Node.js follows no links while the last `stat` of the process was that of a pipe or a socket. After
// a test of pipes, the next file would load a package once for each link to it. Vitest runs this before each test file.
statSync('.')
