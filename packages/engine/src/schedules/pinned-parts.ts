import { SCHEDULE_PARTS, type SchedulePart, type ScheduleSettings } from '@gomq/protocol'
import type { ScheduleContent, SchedulePin } from '../state/delays/schedule-pin.js'
import type { Schedule } from '../state/delays/schedules.js'

/** An operator's request to pin parts of a schedule. */
export type PinRequest = Pick<SchedulePin, 'parts' | 'by'>

/** What a schedule is after a change. */
export interface PinnedContent extends ScheduleContent {
  readonly pin: SchedulePin | undefined
}

/** The schedule after a program has declared it. The pinned parts stay, and the pin remembers the declaration. */
export function afterDeclaration(known: Schedule | undefined, declared: ScheduleContent): PinnedContent {
  if (known?.pin === undefined) return { ...declared, pin: undefined }
  return { ...withParts(declared, known, known.pin.parts), pin: { ...known.pin, declared } }
}

/** The schedule after an operator has changed it. Its earlier pins stay. */
export function afterPin(
  known: Schedule | undefined,
  wanted: ScheduleContent,
  { parts: added, by }: PinRequest,
  atMs: number,
): PinnedContent {
  const parts = SCHEDULE_PARTS.filter((part) => added.includes(part) || known?.pin?.parts.includes(part))
  if (added.length === 0) return { ...wanted, pin: known?.pin }
  const { settings, message } = known?.pin?.declared ?? known ?? wanted
  return { ...wanted, pin: { parts, by, atMs, declared: { settings, message } } }
}

/** The parts in which two schedules differ. */
export function differingParts(one: ScheduleContent, other: ScheduleContent): SchedulePart[] {
  return SCHEDULE_PARTS.filter((part) =>
    part === 'message'
      ? !isSameBytes(one.message, other.message)
      : fieldsOf(part).some((field) => one.settings[field] !== other.settings[field]),
  )
}

/** Whether two arrays have the same length and content. */
export function isSameBytes(one: Uint8Array, other: Uint8Array): boolean {
  return one.byteLength === other.byteLength && one.every((byte, i) => byte === other[i])
}

function withParts(base: ScheduleContent, source: ScheduleContent, parts: readonly SchedulePart[]): ScheduleContent {
  const taken = parts.flatMap(fieldsOf)
  const entriesOf = ({ settings }: ScheduleContent, isTaken: boolean) =>
    Object.entries(settings).filter(([field]) => taken.includes(field as keyof ScheduleSettings) === isTaken)
  return {
    settings: Object.fromEntries([
      ...entriesOf(base, false),
      ...entriesOf(source, true),
    ]) as unknown as ScheduleSettings,
    message: parts.includes('message') ? source.message : base.message,
  }
}

function fieldsOf(part: SchedulePart): (keyof ScheduleSettings)[] {
  return part === 'times' ? ['cron', 'timeZone', 'everyMs', 'spreadMs'] : part === 'message' ? [] : [part]
}
