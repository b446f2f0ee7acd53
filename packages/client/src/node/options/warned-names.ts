/** What this process has warned of. Each set is bounded, because a program may use data as names. */
export const warnedNames: Readonly<Record<'options' | 'losses' | 'misfits', Set<string>>> = {
  options: new Set(),
  // The paths of fields and the names of topics may hold ids, so these must not use up the others' room.
  losses: new Set(),
  misfits: new Set(),
}
