import type { Broker } from '@gomq/broker'
import { messageValue } from '../checker.js'
import { isOfGroup } from '../groups/group-plan.js'
import type { Report } from '../history.js'
import { Caller } from './caller.js'

/**
 * Erases acknowledged messages, and asks for scrubs. Only the messages that it names may be missing afterwards, which
 * the other checks prove.
 */
export class Eraser extends Caller {
  /** Checks that no confirmed erasure was undone. */
  check(report: Report): void {
    const { erasures, readBack } = this.world.history
    for (const { offset, value } of readBack)
      if (erasures.get(offset) === 'ok') report('erased stays erased', `${value} is read at offset ${offset}`)
  }

  protected pauseMs(): number {
    return 20 + this.random.below(400)
  }

  protected call(broker: Broker): void {
    const { history, trace } = this.world
    const inUnits = new Set(history.units.flat())
    // Without one of the others, the checks of units, groups, retained messages and compaction would expect other
    // results.
    const erasable = history.publishes.filter(
      (call) =>
        call.outcome === 'ok' &&
        call.offset >= 0 &&
        !call.isRetained &&
        call.key === null &&
        !inUnits.has(call) &&
        !isOfGroup(messageValue(call.publisher, call.sequence)),
    )
    const next = () => this.callLater()
    if (erasable.length === 0 || this.random.chance(0.25)) return this.watch(broker, broker.scrub(), next, next)
    const messages = Array.from({ length: 1 + this.random.below(3) }, () => this.random.pick(erasable))
    for (const { offset } of messages) if (!history.erasures.has(offset)) history.erasures.set(offset, 'info')
    trace.add('eraser', `erases ${messages.map(({ offset }) => offset).join(', ')}`)
    const done = broker.command(({ erasing }, nowMs) => erasing.erase(messages, nowMs))
    const confirm = () => {
      for (const { offset } of messages) history.erasures.set(offset, 'ok')
      next()
    }
    this.watch(broker, done, confirm, next)
  }
}
