import { isQuota, type Rate, type TenantInfo, type TenantSettings } from '@gomq/protocol'
import { durationText, parseDuration } from '../units.js'
import { countText } from './count-text.js'

/**
 * A rate as people write it: `30/1m`, `100/1h+20` with a burst of 20, `200000/1m@250` with a `costPerJob` of 250, or
 * `none`. The default burst of a quota of jobs is left out.
 */
export function rateText(rate: Rate | false | undefined): string {
  if (!rate) return 'none'
  const { count, perMs, burst, costPerJob } = rate
  const hasBurst = burst && !(burst === count && isQuota(rate) && !costPerJob)
  return `${count}/${durationText(perMs)}${hasBurst ? `+${burst}` : ''}${costPerJob ? `@${costPerJob}` : ''}`
}

const PERIODS: Readonly<Record<number, string>> = {
  1000: 'a second',
  60000: 'a minute',
  3600000: 'an hour',
  86400000: 'a day',
}

/** A rate in words: `100 a minute`, `30 every 5m, up to 10 at once`, `a cost of 200,000 a day`. */
export function rateWords({ count, perMs, burst, costPerJob }: Rate): string {
  const period = PERIODS[perMs] ?? `every ${durationText(perMs)}`
  const atOnce = burst === undefined ? '' : burst === count ? ', all at once' : `, up to ${countText(burst)} at once`
  return `${costPerJob ? 'a cost of ' : ''}${countText(count)} ${period}${atOnce}`
}

/** How much of a rate is used: `1,200 of 5,000 used`. */
export function usedText(used: number, { count }: Rate): string {
  return `${countText(used)} of ${countText(count)} used`
}

/** The reverse of {@link rateText}; `30/min` works too. Undefined: the text is no rate. Ranges are not checked. */
export function parseRate(text: string): Rate | false | undefined {
  if (text.trim() === 'none') return false
  const [, count, number = '1', unit, burst, cost] =
    /^\s*(\d{1,16})\s*\/\s*(\d)?([^+@]+)(?:\+\s*(\d{1,16})\s*)?(?:@\s*(\d{1,15})\s*)?$/.exec(text) ?? []
  const perMs = unit === undefined ? undefined : parseDuration(number + unit)
  if (perMs === undefined) return undefined
  return {
    count: Number(count),
    perMs,
    ...(burst && { burst: Number(burst) }),
    ...(cost && { costPerJob: Number(cost) }),
  }
}

/** Tenants as people write them: `key`, `topic-level=2,in-work-max=5,rate=30/1m`, or `none`. */
export function tenantsText(tenants: TenantSettings | false | undefined): string {
  if (!tenants) return 'none'
  const { by, inWorkMax, rate } = tenants
  const limits = `${inWorkMax ? `,in-work-max=${inWorkMax}` : ''}${rate ? `,rate=${rateText(rate)}` : ''}`
  return `${by === 'key' ? by : `topic-level=${by.topicLevel}`}${limits}`
}

/** The reverse of {@link tenantsText}. Undefined: the text is something else. Ranges are not checked. */
export function parseTenants(text: string): TenantSettings | false | undefined {
  const [first, ...limits] = text.trim().split(/\s*,\s*/)
  if (first === 'none' && limits.length === 0) return false
  const level = /^topic-level=(\d{1,15})$/.exec(first!)?.[1]
  if (first !== 'key' && level === undefined) return undefined
  let tenants: TenantSettings = { by: level === undefined ? 'key' : { topicLevel: Number(level) } }
  for (const limit of limits) {
    const rate = limit.startsWith('rate=') ? parseRate(limit.slice('rate='.length)) : undefined
    if (rate) tenants = { ...tenants, rate }
    else if (/^in-work-max=\d{1,15}$/.test(limit)) tenants = { ...tenants, inWorkMax: Number(limit.split('=')[1]) }
    else return undefined
  }
  return tenants
}

/**
 * Says what holds up a tenant, as a predicate: "has 5 of 5 running". Undefined: nothing but the lack of a consumer.
 * @param timeText  shows a time in ms since 1970
 * @param isPiped  keeps the released words, which scripts may look for
 */
export function tenantHoldText(
  tenant: TenantInfo,
  timeText: (atMs: number) => string,
  isPiped = false,
  noun = 'message',
): string | undefined {
  const { waitsFor, inWork, inWorkMax, rate, isPaused, pausedUntil, heldUntil, heldBy } = tenant
  if (isPaused) return 'is paused'
  if (pausedUntil !== null) return `is paused until ${timeText(pausedUntil)}`
  if (waitsFor === 'limit') return `has ${inWork} of ${inWorkMax} ${isPiped ? 'in work' : 'running'}`
  if (heldBy === 'memory') return "waits for the broker's memory"
  if (heldBy === 'disk') return 'waits for disk space'
  const until = heldUntil === undefined ? '' : ` until ${timeText(heldUntil)}`
  if (heldBy === 'rate') return `waits for the rate of the whole ${noun === 'job' ? 'queue' : 'group'}${until}`
  if (heldUntil !== undefined) return `is held back by a budget${until}`
  if (waitsFor === 'rate' && rate !== null) return `waits for its rate of ${isPiped ? rateText(rate) : rateWords(rate)}`
  return waitsFor === 'key' ? `waits for earlier ${noun}s with the same keys` : undefined
}
