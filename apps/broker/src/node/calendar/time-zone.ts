import { GomqError, shown } from '@gomq/protocol'
import { zoneRules } from './zone-rules.js'

/** Abbreviations that have one common meaning, which is also the meaning that Node.js gives them. */
const CLEAR = /^(GMT|UCT|CET|EET|MET|WET|CAT|EAT|HST|JST)$/i

/** The zones that people mean by an abbreviation. */
const MEANT: readonly (readonly [RegExp, string])[] = [
  [/^BST$/i, 'Europe/London'],
  [/^IST$/i, 'Asia/Kolkata, Europe/Dublin or Asia/Jerusalem'],
  [/^E[SD]?T$/i, 'America/New_York'],
  [/^C[SD]?T$/i, 'America/Chicago or Asia/Shanghai'],
  [/^M[SD]?T$/i, 'America/Denver or America/Phoenix'],
  [/^P[SD]?T$/i, 'America/Los_Angeles'],
  [/^A[SD]T$/i, 'America/Halifax or Asia/Riyadh'],
  [/^N[SD]T$/i, 'America/St_Johns'],
  [/^AE[SD]?T$/i, 'Australia/Sydney'],
  [/^SST$/i, 'Asia/Singapore or Pacific/Pago_Pago'],
  [/^ACT$/i, 'Australia/Darwin or America/Rio_Branco'],
  [/^AGT$/i, 'America/Argentina/Buenos_Aires'],
  [/^ECT$/i, 'Europe/Paris or America/Guayaquil'],
  [/^CES?T$/i, 'Europe/Berlin'],
  [/^ART$/i, 'America/Argentina/Buenos_Aires'],
]

/** @throws GomqError INVALID_ARGUMENT  the time zone is not known */
export function checkZone(timeZone: string): void {
  if (zoneRules(timeZone) !== undefined) return
  try {
    // Node.js would accept an offset such as +02:00, which does not follow summer time.
    if (/^[A-Za-z]/.test(timeZone)) return void new Intl.DateTimeFormat('en', { timeZone })
  } catch {
    // The error is thrown below.
  }
  throw zoneRefusal(timeZone, 'is not known')
}

/**
 * Refuses an abbreviation that Node.js may read in another way than the user means it. For Node.js, BST is the time of
 * Bangladesh, and EST has no daylight saving time.
 * @throws GomqError INVALID_ARGUMENT
 */
export function checkUnambiguous(timeZone: string): void {
  if (/^[A-Z]{2}T$/i.test(timeZone) && !CLEAR.test(timeZone))
    throw zoneRefusal(timeZone, 'is an abbreviation, which can mean several zones')
}

function zoneRefusal(timeZone: string, reason: string): GomqError {
  const end = `/${timeZone.trim().replace(/\s+/g, '_').toLowerCase()}`
  const meant =
    MEANT.find(([abbreviation]) => abbreviation.test(timeZone))?.[1] ??
    Intl.supportedValuesOf('timeZone').find((zone) => zone.toLowerCase().endsWith(end))
  const advice =
    meant === undefined ? 'the IANA name of your zone, in the form Continent/City' : `a name such as ${meant}`
  return new GomqError('INVALID_ARGUMENT', `the time zone ${shown(timeZone)} ${reason}; give ${advice}, or UTC`, {
    field: 'timeZone',
  })
}
