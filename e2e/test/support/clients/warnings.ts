import { onTestFinished, vi } from 'vitest'

/** The process warnings from now until the test ends, which are not printed. */
export function collectWarnings(): string[] {
  const warnings: string[] = []
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((text) => void warnings.push(String(text)))
  onTestFinished(() => spy.mockRestore())
  return warnings
}
