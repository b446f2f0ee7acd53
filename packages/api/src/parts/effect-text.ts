import { stateWord } from '@gomq/protocol'
import type { Consequence, WithEffect } from './effect.js'

/** For each fate: its verb for one thing, for several, and after "would". */
const VERBS: Readonly<Record<Consequence['fate'], readonly [string, string, string]>> = {
  removed: ['is removed', 'are removed', 'be removed'],
  erased: ['is erased', 'are erased', 'be erased'],
  cancelled: ['is cancelled', 'are cancelled', 'be cancelled'],
  lost: ['is lost', 'are lost', 'be lost'],
  skipped: ['is skipped', 'are skipped', 'be skipped'],
  delivered: ['is queued for delivery', 'are queued for delivery', 'be queued for delivery'],
  queued: ['is queued', 'are queued', 'be queued'],
  failed: ['fails', 'fail', 'fail'],
  stopped: ['goes on waiting', 'go on waiting', 'go on waiting'],
  kept: ['stays', 'stay', 'stay'],
  allowed: ['gains access', 'gain access', 'gain access'],
  denied: ['loses access', 'lose access', 'lose access'],
}

/**
 * The words for an answer's effect, as one clause for each consequence.
 *
 *     27 unfinished jobs of the queue emails (3 running) would be cancelled
 *     1 user (carol) gains access: no longer denied pay/#
 */
export function effectText({ effect = [], dryRun }: WithEffect & { readonly dryRun?: true }): string[] {
  if (dryRun && effect.length === 0) return ['nothing would be removed, skipped, started or opened up']
  return effect.map((each) => {
    const [one, several, infinitive] = VERBS[each.fate]
    const reason = each.reason === undefined ? '' : `: ${each.reason}`
    const verb = dryRun ? `would ${infinitive}` : each.count > 1 ? several : one
    if (each.count > 0) return `${subjectOf(each)} ${verb}${reason}`
    return `${each.bound === 'up to' ? `nothing ${verb}` : `${subjectOf(each)} may ${infinitive}`}${reason}`
  })
}

function subjectOf({ noun, count, bound, state, running, of, owner, names }: Consequence): string {
  const amount = count === 0 ? [] : [bound, count]
  const adjective = state === 'inWork' ? stateWord(state) : state
  const nouns = count === 1 ? noun : noun === 'copy' ? 'copies' : `${noun}s`
  const place = of && (owner == null ? `of other ${of}s` : of === 'topic' ? `of ${owner}` : `of the ${of} ${owner}`)
  const remark = running
    ? `(${running} running)`
    : names && `(${names.join(', ')}${names.length < count ? ', ...' : ''})`
  return [...amount, adjective, nouns, place, remark].filter((word) => word !== undefined).join(' ')
}
