// A main module for `gomqctl-runner.mjs`. It runs one command line with a clock that begins at TEST_NOW_MS.
const { now } = Date
const shiftMs = Number(process.env.TEST_NOW_MS) - now()
Date.now = () => now() + shiftMs
try {
  // The query is new for each command line, so the module runs again.
  await import(`../../../../apps/gomqctl/dist/main.js${new URL(import.meta.url).search}`)
} finally {
  Date.now = now
}
