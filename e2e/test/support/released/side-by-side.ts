/**
 * Waits until all parts of a test have ended. An error begins with the name of its part. Vitest's concurrent tests
 * cannot use the global `expect.poll` and `onTestFinished`, as the checks of stored data do.
 */
export async function sideBySide(parts: Readonly<Record<string, Promise<unknown>>>): Promise<void> {
  const named = Object.entries(parts).map(([name, part]) =>
    part.catch((error: Error) => {
      throw Object.defineProperty(error, 'message', { value: `${name}: ${error.message}` })
    }),
  )
  await Promise.allSettled(named)
  await Promise.all(named)
}
