/** What this process has warned of. Each set is bounded, because a program may use data as names. */
export const warnedNames: Readonly<Record<'options' | 'misfits', Set<string>>> = {
  options: new Set(),
  // The names of topics may hold ids, so these must not use up the others' space.
  misfits: new Set(),
}
