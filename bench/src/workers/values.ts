/**
 * A measurement uses a fixed list of message values in turn. A slot is an index in that list. Each value contains its
 * slot, and consumers count messages per slot. This is the largest number of slots.
 */
const SLOTS_MAX = 4096
const SLOTS_BYTES: number = 64 * 1024 * 1024

/** A value begins with its slot (u32), four unused bytes, and the message's scheduled time (f64, microseconds). */
export const VALUE_BYTES_MIN = 16
const DUE_AT = 8

/** Number of slots of a measurement. The messages are created before it starts, and used in turn. */
export function slotsFor(messageBytes: number): number {
  return Math.max(8, Math.min(SLOTS_MAX, Math.floor(SLOTS_BYTES / messageBytes)))
}

/** @returns a function that returns the value of message `index` */
export function makeValues(messageBytes: number, isJson: boolean): (index: number) => Uint8Array {
  const below = randomBelow()
  const values = Array.from({ length: slotsFor(messageBytes) }, (_, slot) => {
    const value = Buffer.alloc(messageBytes, 120)
    if (isJson) value.write(jsonOf(messageBytes - VALUE_BYTES_MIN, slot, below), VALUE_BYTES_MIN)
    value.fill(0, 0, VALUE_BYTES_MIN)
    value.writeUInt32LE(slot, 0)
    return value
  })
  return (index) => values[index % values.length]!
}

/** Objects that take about as many bytes as the values of {@link makeValues}. */
export function makeObjects(messageBytes: number): (index: number) => object {
  const below = randomBelow()
  const objects = Array.from({ length: slotsFor(messageBytes) }, (_, id) => orderOf(messageBytes, id, below))
  return (index) => objects[index % objects.length]!
}

/** A value that contains its scheduled time, on the clock of {@link nowUs}. */
export function timedValue(messageBytes: number, index: number, dueUs: number): Uint8Array {
  const value = Buffer.alloc(messageBytes, 120)
  value.writeUInt32LE(index % slotsFor(messageBytes), 0)
  value.writeDoubleLE(dueUs, DUE_AT)
  return value
}

/** The slot of a received value. */
export function slotOf(value: Uint8Array): number {
  return (value[0]! | (value[1]! << 8) | (value[2]! << 16) | (value[3]! << 24)) >>> 0
}

/** The scheduled time in a value from {@link timedValue}. */
export function dueUsOf(value: Uint8Array): number {
  return new DataView(value.buffer, value.byteOffset, value.byteLength).getFloat64(DUE_AT, true)
}

/** Microseconds on a clock that all processes of the machine share. */
export function nowUs(): number {
  return Number(process.hrtime.bigint()) / 1000
}

function randomBelow(): (bound: number) => number {
  let seed = 1
  return (bound) => {
    // An ordinary product would exceed 2^53 and lose its low bits.
    seed = (Math.imul(seed, 1_103_515_245) + 12_345) & 0x7fff_ffff
    return Math.floor((seed / 0x8000_0000) * bound)
  }
}

function jsonOf(bytes: number, id: number, below: (bound: number) => number): string {
  return JSON.stringify(orderOf(bytes, id, below))
    .slice(0, bytes)
    .padEnd(bytes)
}

function orderOf(bytes: number, id: number, below: (bound: number) => number): object {
  const order = {
    id,
    customer: `c${below(100_000)}`,
    status: ['new', 'paid', 'sent'][below(3)],
    cents: below(1_000_000),
    note: '',
  }
  const words = ['deliver', 'to', 'the', 'front', 'door', 'after', 'noon', 'ring', 'twice', 'fragile']
  while (JSON.stringify(order).length < bytes) order.note += ` ${words[below(words.length)]}`
  return order
}
