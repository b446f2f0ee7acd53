/**
 * Says why the examples of a Markdown page are not programs that a user would keep. They need no trick to end:
 * `e2e/test/full/installing/doc-examples.test.ts` ends a service when it has printed what its comments say.
 *
 * @param ownPackage  the package whose README this is; the page may import it by that name
 */
export function exampleFaults(page: string, ownPackage?: string): string[] {
  const faults: string[] = []
  for (const [, language, code = ''] of page.matchAll(/^ *```(\w*)\n(.*?)^ *```$/gms)) {
    if (/(#|\/\/) not run\b/.test(code))
      faults.push('"not run" is visible; write <!-- not run: why --> above the block')
    if (language !== 'js' && language !== 'ts') continue
    // `@gomq/nestjs` needs the single packages beside it.
    if (!code.includes("'@gomq/nestjs"))
      for (const [, name] of code.matchAll(/'(@gomq\/(?:client|broker))[/']/g))
        if (name !== ownPackage) faults.push(`an example imports ${name}; import gomq, which the README installs`)
    if (/^ *for await /m.test(code) && /\bbreak\b/.test(code)) faults.push('a loop over messages breaks; let it run')
    const withoutShutdown = code.replace(/^process\.on(ce)?\('SIG.*?^\}\)/gms, '')
    if (/(\bvoid|=>) \w+\.close\(/.test(withoutShutdown) || closesInHandler(code))
      faults.push('a handler or listener closes its worker or subscription; let it run')
  }
  return faults
}

function closesInHandler(code: string): boolean {
  const handlers = code.matchAll(/^( *)const (\w+) = \w+\.worker.*\{\n((?:\1 .*\n|\n)*)/gm)
  return [...handlers].some(([, , worker, body]) => body!.includes(`${worker}.close(`))
}
