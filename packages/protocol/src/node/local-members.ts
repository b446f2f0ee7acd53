const KEY = Symbol.for('gomq.localMembers')

/**
 * The ids of the group members that run in this thread. An embedded broker knows from them which workers die with it.
 * The set is global, because broker and client each have their own copy of this module.
 */
export function localMembers(): Set<number> {
  return ((globalThis as { [KEY]?: Set<number> })[KEY] ??= new Set())
}
