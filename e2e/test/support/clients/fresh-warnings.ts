import { warnedNames } from '@gomq/client/internal'

// The client gives each warning once in a process, and test files share one. Vitest runs this before each of them.
for (const names of Object.values(warnedNames)) names.clear()
