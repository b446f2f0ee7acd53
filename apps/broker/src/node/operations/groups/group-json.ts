import type { Backlog, GroupInfo, SomeGroupSettings } from '@gomq/api'
import type { GroupView } from '@gomq/engine'
import { declaredSettings, maySeeConsumers, unpinnedValue, visibleChange } from '@gomq/engine'
import type { LagCounter } from '../lag-counter.js'
import type { Requester } from '../requester.js'
import { waitsJson } from '../waits/wait-json.js'

/** Largest number of consumers in the answer about one group. */
const MEMBERS_MAX = 1000

/** A group as an entry of a list. */
export async function groupJson(view: GroupView, lags: LagCounter, requester: Requester): Promise<GroupInfo> {
  const { name, settings, history, isPaused, members, inWork, waiting, dead, isWindowFull, position } = view
  const { done, failed, failedBeforeDone } = view.counts
  const measured = await lags.waitsOf(name)
  return {
    name,
    isPaused,
    ...(view.pausedUntilMs !== undefined && { pausedUntil: view.pausedUntilMs }),
    members: members.length,
    ...(await groupBacklog(view, lags)),
    ...(measured && { lagSec: measured.lagSec, waits: waitsJson(requester, name, measured) }),
    inWork,
    inWorkSince: view.inWorkSinceMs ?? null,
    waiting,
    ...(done + failed > 0 && { failedInRow: failed - failedBeforeDone }),
    dead,
    ...(view.missed !== undefined && { missed: view.missed.count, missedAt: view.missed.atMs }),
    ...(view.qos0KeptMs > 0 && Number.isFinite(view.qos0KeptMs) && { qos0TtlMs: view.qos0KeptMs }),
    ...(view.missedQos0 !== undefined && { missedQos0: view.missedQos0, missedQos0At: view.missedQos0AtMs! }),
    ...((await lags.isAtRisk(view.places)) && { isAtRisk: true }),
    isWindowFull,
    position,
    changedAt: history?.changedAtMs ?? null,
    changedBy: (maySeeConsumers(requester, view) && history?.changedBy) || null,
    change: history === undefined ? null : visibleChange(requester, view, history),
    passedOver: history?.passedOver ?? null,
    mayChange: requester.mayManage(settings.filters),
    ...settings,
    ...pinsJson(view, requester),
  }
}

function pinsJson(view: GroupView, requester: Requester): Pick<GroupInfo, 'declared' | 'pins'> {
  const declared = declaredSettings(view) as SomeGroupSettings
  const pins = view.history?.pins?.map((pin) => ({
    setting: pin.setting,
    by: maySeeConsumers(requester, view) ? pin.by : null,
    at: pin.atMs,
    unpinned: unpinnedValue(view.name, view, pin) as SomeGroupSettings,
  }))
  return { ...(Object.keys(declared).length > 0 && { declared }), ...(pins && { pins }) }
}

/**
 * Messages that a group has yet to dispatch, including those that a consumer has returned. The age of a queue's jobs is
 * not here, but in its waits.
 */
export async function groupBacklog(view: GroupView, lags: LagCounter): Promise<Backlog> {
  const { returned, publishedJobs, inWork, waiting } = view
  if (publishedJobs === undefined) {
    const backlog = await newBacklog(view, lags)
    const lagSec = Math.max(backlog.lagSec, returned > 0 ? await lags.keyLagSecOf(view.name) : 0)
    return { ...backlog, lagSec, lag: backlog.lag + returned, lagMin: backlog.lagMin + returned }
  }
  const lag = Math.max(0, publishedJobs - inWork - waiting)
  return { lag, lagMin: lag, lagSec: 0, isLagExact: true }
}

async function newBacklog({ places, reached, lag, returned }: GroupView, lags: LagCounter): Promise<Backlog> {
  const all = await lags.backlogOf(places, lag - returned)
  if (reached === undefined) return all
  const ahead = await lags.backlogOf(reached.places, lag - returned)
  // `all` includes messages that are done, and `queued` may include some that have expired.
  const count = Math.min(all.lag, ahead.lag + reached.queued)
  const isLagExact = reached.isExact && ahead.isLagExact
  return {
    lag: count,
    lagMin: reached.isExact ? Math.min(count, ahead.lagMin + reached.queued) : 0,
    lagSec: all.lagSec,
    isLagExact,
  }
}

/** A group with those of its consumers that the requester may see. */
export async function wholeGroupJson(view: GroupView, lags: LagCounter, requester: Requester): Promise<GroupInfo> {
  const seesAll = maySeeConsumers(requester, view)
  const members = view.members.filter(({ user }) => seesAll || user === (requester.user ?? null))
  const memberList = members.slice(0, MEMBERS_MAX).map(({ user: _, ...shown }) => shown)
  return { ...(await groupJson(view, lags, requester)), memberList }
}
