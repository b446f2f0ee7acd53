/**
 * Hides secrets in the system's list of processes: the values of the given options, unless they name a file, and
 * passwords in addresses. If there are no secrets, the process keeps its title.
 *
 * Until this is called, other users of the machine can see the secrets, and a diagnostic report of Node.js always
 * contains them. Passing a secret as `@<file>` avoids both leaks.
 *
 * @param program  the new title of the process, followed by its arguments
 * @param flags    options with secret values, such as `--password`
 */
export function hideSecretArguments(program: string, flags: readonly string[]): void {
  const given = process.argv.slice(2)
  const shown = shownArguments(given, flags)
  if (shown.some((argument, i) => argument !== given[i])) process.title = [program, ...shown].join(' ')
}

/** The arguments, with `...` in place of secrets. */
export function shownArguments(given: readonly string[], flags: readonly string[]): string[] {
  return given.map((argument, i) => {
    const flag = flags.find((each) => argument.startsWith(`${each}=`))
    const value = flag === undefined ? argument : argument.slice(flag.length + 1)
    const isSecret = (flag !== undefined || flags.includes(given[i - 1]!)) && !value.startsWith('@')
    if (isSecret) return flag === undefined ? '...' : `${flag}=...`
    return withoutPasswords(argument)
  })
}

/** `://user:password@`. A password may contain `/` and `@`, so it ends at the last `@` before the next address. */
const AFTER_SCHEME = /(:\/\/[^/:]*):(?:(?!:\/\/).)*@/gs

/** `user:password@` at the start of a value. */
const WITHOUT_SCHEME = /((?:^|[=,'"])[\w.@-]+):(?!\/\/)[^\s'"]*@/g

/** Replaces passwords in addresses by `...`. */
export function withoutPasswords(text: string): string {
  return text.replace(AFTER_SCHEME, '$1:...@').replace(WITHOUT_SCHEME, '$1:...@')
}
