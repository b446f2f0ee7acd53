// The keys of the internal members of public objects. They are symbols, so that a program may give these objects fields
// of any name. They are registered, because several copies of this package may share an object.

/** A member of `GomqClient`. */
export const access: unique symbol = Symbol.for('gomq.member.access')
/** A member of `GroupMessage`. */
export const ackWith: unique symbol = Symbol.for('gomq.member.ackWith')
/** A member of `GroupMessage` and `Message`. */
export const acknowledge: unique symbol = Symbol.for('gomq.member.acknowledge')
/** A member of `GroupSubscription`. */
export const answerFor: unique symbol = Symbol.for('gomq.member.answerFor')
/** A member of `GroupMessage`. */
export const askToStop: unique symbol = Symbol.for('gomq.member.askToStop')
/** A member of `GroupSubscription` and `Subscription`. */
export const attach: unique symbol = Symbol.for('gomq.member.attach')
/** A member of `Job`. */
export const awaitsOtherThan: unique symbol = Symbol.for('gomq.member.awaitsOtherThan')
/** A member of `GroupSubscription`. */
export const begin: unique symbol = Symbol.for('gomq.member.begin')
/** A member of `GroupSubscription`. */
export const beginAll: unique symbol = Symbol.for('gomq.member.beginAll')
/** A member of `GroupMessage`. */
export const cancel: unique symbol = Symbol.for('gomq.member.cancel')
/** A member of `GroupMessage`. */
export const cancelledBy: unique symbol = Symbol.for('gomq.member.cancelledBy')
/** A member of `TypedTopic`. */
export const checkValue: unique symbol = Symbol.for('gomq.member.checkValue')
/** A member of `QueueJob`. */
export const checkWith: unique symbol = Symbol.for('gomq.member.checkWith')
/** A member of `Worker`. */
export const checksFirst: unique symbol = Symbol.for('gomq.member.checksFirst')
/** A member of `GroupMessage`. */
export const checkpoint: unique symbol = Symbol.for('gomq.member.checkpoint')
/** A member of `GroupMessage`. */
export const childrenFrom: unique symbol = Symbol.for('gomq.member.childrenFrom')
/** A member of `GroupMessage`. */
export const endCancelled: unique symbol = Symbol.for('gomq.member.endCancelled')
/** A member of `GroupSubscription`. */
export const expectsJobWithin: unique symbol = Symbol.for('gomq.member.expectsJobWithin')
/** A member of `GroupMessage`. */
export const extendedMs: unique symbol = Symbol.for('gomq.member.extendedMs')
/** A member of `GroupMessage`. */
export const failure: unique symbol = Symbol.for('gomq.member.failure')
/** A member of `GomqClient`. */
export const fencePort: unique symbol = Symbol.for('gomq.member.fencePort')
/** A member of `GroupMessage`. */
export const giveUp: unique symbol = Symbol.for('gomq.member.giveUp')
/** A member of `GroupMessage`. */
export const group: unique symbol = Symbol.for('gomq.member.group')
/** A member of `GroupMessage`. */
export const handleCommit: unique symbol = Symbol.for('gomq.member.handleCommit')
/** A member of `GroupMessage`. */
export const handleEnded: unique symbol = Symbol.for('gomq.member.handleEnded')
/** A member of `GroupSubscription`. */
export const handlePromoted: unique symbol = Symbol.for('gomq.member.handlePromoted')
/** A member of `GroupMessage`. */
export const handleReturned: unique symbol = Symbol.for('gomq.member.handleReturned')
/** A member of `Message`. */
export const handleUpdated: unique symbol = Symbol.for('gomq.member.handleUpdated')
/** A member of `GroupSubscription`. */
export const hasKinds: unique symbol = Symbol.for('gomq.member.hasKinds')
/** A member of `GroupMessage`. */
export const held: unique symbol = Symbol.for('gomq.member.held')
/** A member of `GroupMessage`. */
export const isAwaited: unique symbol = Symbol.for('gomq.member.isAwaited')
/** A member of `GomqClient`. */
export const isClosed: unique symbol = Symbol.for('gomq.member.isClosed')
/** A member of `GroupSubscription`. */
export const isFlushDue: unique symbol = Symbol.for('gomq.member.isFlushDue')
/** A member of `GroupMessage`. */
export const isGivenUp: unique symbol = Symbol.for('gomq.member.isGivenUp')
/** A member of `GroupMessage` and `Worker`. */
export const isStrict: unique symbol = Symbol.for('gomq.member.isStrict')
/** A member of `GroupMessage`. */
export const keep: unique symbol = Symbol.for('gomq.member.keep')
/** A member of `GroupSubscription` and `Subscription`. */
export const listener: unique symbol = Symbol.for('gomq.member.listener')
/** A member of `GroupMessage`. */
export const logWith: unique symbol = Symbol.for('gomq.member.logWith')
/** A member of `GroupMessage`. */
export const lostBy: unique symbol = Symbol.for('gomq.member.lostBy')
/** A member of `Schedules`. */
export const ofQueue: unique symbol = Symbol.for('gomq.member.ofQueue')
/** A member of `GroupSubscription`. */
export const onDeath: unique symbol = Symbol.for('gomq.member.onDeath')
/** A member of `GroupSubscription` and `Subscription`. */
export const onEnd: unique symbol = Symbol.for('gomq.member.onEnd')
/** A member of `GomqClient`. */
export const open: unique symbol = Symbol.for('gomq.member.open')
/** A member of `Message`. */
export const origin: unique symbol = Symbol.for('gomq.member.origin')
/** A member of `GroupMessage`. */
export const outcome: unique symbol = Symbol.for('gomq.member.outcome')
/** A member of `GroupMessage`. */
export const pack: unique symbol = Symbol.for('gomq.member.pack')
/** A member of `Worker`. */
export const parseDead: unique symbol = Symbol.for('gomq.member.parseDead')
/** A member of `Message`. */
export const parsesJson: unique symbol = Symbol.for('gomq.member.parsesJson')
/** A member of `GroupMessage`. */
export const progressWith: unique symbol = Symbol.for('gomq.member.progressWith')
/** A member of `Schedules`. */
export const put: unique symbol = Symbol.for('gomq.member.put')
/** A member of `GroupSubscription`. */
export const putBack: unique symbol = Symbol.for('gomq.member.putBack')
/** A member of `GroupSubscription`. */
export const recallCredit: unique symbol = Symbol.for('gomq.member.recallCredit')
/** A member of `Message`. */
export const record: unique symbol = Symbol.for('gomq.member.record')
/** A member of `Message`. */
export const recordOrigin: unique symbol = Symbol.for('gomq.member.recordOrigin')
/** A member of `GroupMessage` and `QueueJob`. */
export const renewed: unique symbol = Symbol.for('gomq.member.renewed')
/** A member of `GroupMessage`. */
export const resultBytesMax: unique symbol = Symbol.for('gomq.member.resultBytesMax')
/** A member of `GroupMessage`. */
export const saves: unique symbol = Symbol.for('gomq.member.saves')
/** A member of `QueueJob`. */
export const saveWith: unique symbol = Symbol.for('gomq.member.saveWith')
/** A member of `GroupMessage`. */
export const sendCheckpoint: unique symbol = Symbol.for('gomq.member.sendCheckpoint')
/** A member of `GroupMessage`. */
export const refusedSave: unique symbol = Symbol.for('gomq.member.refusedSave')
/** A member of `GroupMessage`. */
export const sendUpdate: unique symbol = Symbol.for('gomq.member.sendUpdate')
/** A member of `GroupMessage`. */
export const stored: unique symbol = Symbol.for('gomq.member.stored')
/** A member of `GroupSubscription`. */
export const takeNext: unique symbol = Symbol.for('gomq.member.takeNext')
/** A member of `Worker`. */
export const takesDeaths: unique symbol = Symbol.for('gomq.member.takesDeaths')
/** A member of `Queue`. */
export const target: unique symbol = Symbol.for('gomq.member.target')
/** A member of `Worker`. */
export const tellActive: unique symbol = Symbol.for('gomq.member.tellActive')
/** A member of `Message`. */
export const toBatch: unique symbol = Symbol.for('gomq.member.toBatch')
/** A member of `GroupMessage`. */
export const traits: unique symbol = Symbol.for('gomq.member.traits')
/** A member of `GroupMessage` and `Message`. */
export const transacted: unique symbol = Symbol.for('gomq.member.transacted')
/** A member of `GroupMessage`. */
export const unheededCall: unique symbol = Symbol.for('gomq.member.unheededCall')
/** A member of `Message`. */
export const valueIn: unique symbol = Symbol.for('gomq.member.valueIn')
/** A member of `QueueJob`. */
export const withValue: unique symbol = Symbol.for('gomq.member.withValue')
