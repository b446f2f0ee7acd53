// The keys of the internal members of public objects. They are symbols, so that a program may give these objects fields
// of any name. They are registered, because several copies of this package may share an object.

/** A member of `GomqClient`. */
export const access: unique symbol = Symbol.for('gomq.member.access')
/** A member of `GroupMessage` and `Message`. */
export const acknowledge: unique symbol = Symbol.for('gomq.member.acknowledge')
/** A member of `Subscription`. */
export const attach: unique symbol = Symbol.for('gomq.member.attach')
/** A member of `GroupMessage`. Read it only on messages that this copy of the package has made. */
export const attempt: unique symbol = Symbol.for('gomq.member.attempt')
/** A member of `Job`. */
export const awaitsOtherThan: unique symbol = Symbol.for('gomq.member.awaitsOtherThan')
/** A member of `GroupMessage`. */
export const calls: unique symbol = Symbol.for('gomq.member.calls')
/** A member of `GroupMessage`. */
export const cancel: unique symbol = Symbol.for('gomq.member.cancel')
/** A member of `TypedTopic`. */
export const checkValue: unique symbol = Symbol.for('gomq.member.checkValue')
/** A member of `QueueJob`. */
export const checkWith: unique symbol = Symbol.for('gomq.member.checkWith')
/** A member of `Worker`. */
export const eventRules: unique symbol = Symbol.for('gomq.member.eventRules')
/** A member of `GroupMessage`. */
export const failure: unique symbol = Symbol.for('gomq.member.failure')
/** A member of `GomqClient`. */
export const fencePort: unique symbol = Symbol.for('gomq.member.fencePort')
/** A member of `GroupMessage`. */
export const group: unique symbol = Symbol.for('gomq.member.group')
/** A member of `GroupMessage`. */
export const handleCommit: unique symbol = Symbol.for('gomq.member.handleCommit')
/** A member of `Message`. */
export const handleUpdated: unique symbol = Symbol.for('gomq.member.handleUpdated')
/** A member of `GomqClient`. */
export const isClosed: unique symbol = Symbol.for('gomq.member.isClosed')
/** A member of `GroupMessage`. */
export const isHandedOver: unique symbol = Symbol.for('gomq.member.isHandedOver')
/** A member of `Subscription`. */
export const listener: unique symbol = Symbol.for('gomq.member.listener')
/** A member of `Group`, `Queue` and `TypedTopic`. */
export const logViewer: unique symbol = Symbol.for('gomq.member.logViewer')
/** A member of `Schedules`. */
export const ofQueue: unique symbol = Symbol.for('gomq.member.ofQueue')
/** A member of `Subscription`. */
export const onEnd: unique symbol = Symbol.for('gomq.member.onEnd')
/** A member of `GomqClient`. */
export const open: unique symbol = Symbol.for('gomq.member.open')
/** A member of `Message`. */
export const origin: unique symbol = Symbol.for('gomq.member.origin')
/** A member of `GroupMessage`. */
export const outcome: unique symbol = Symbol.for('gomq.member.outcome')
/** A member of `Job`. */
export const openOutput: unique symbol = Symbol.for('gomq.member.openOutput')
/** A member of `Message`. */
export const parsesJson: unique symbol = Symbol.for('gomq.member.parsesJson')
/** A member of `Schedules`. */
export const put: unique symbol = Symbol.for('gomq.member.put')
/** A member of `Message`. */
export const record: unique symbol = Symbol.for('gomq.member.record')
/** A member of `Message`. */
export const recordOrigin: unique symbol = Symbol.for('gomq.member.recordOrigin')
/** A member of `GroupMessage` and `QueueJob`. */
export const renewed: unique symbol = Symbol.for('gomq.member.renewed')
/** A member of `QueueJob`. */
export const saveWith: unique symbol = Symbol.for('gomq.member.saveWith')
/** A member of `Queue`. */
export const target: unique symbol = Symbol.for('gomq.member.target')
/** A member of `Message`. */
export const toBatch: unique symbol = Symbol.for('gomq.member.toBatch')
/** A member of `GroupMessage` and `Message`. */
export const transacted: unique symbol = Symbol.for('gomq.member.transacted')
/** A member of `Message`. */
export const valueIn: unique symbol = Symbol.for('gomq.member.valueIn')
/** A member of `QueueJob`. */
export const withValue: unique symbol = Symbol.for('gomq.member.withValue')
