import type { Drill } from './drill.js'
import { ETCD_MINORITY } from './etcd-minority.js'
import { FIRST_USE } from './first-use.js'
import { UNEQUAL_DISKS } from './unequal-disks.js'
import { WIPED_ETCD } from './wiped-etcd.js'

/** The values of `--drill`. */
export type DrillName = 'etcd-minority' | 'unequal-disks' | 'first-use' | 'wiped-etcd'

/** All drills, by name. */
export const DRILLS: Readonly<Record<DrillName, Drill>> = {
  'etcd-minority': ETCD_MINORITY,
  'unequal-disks': UNEQUAL_DISKS,
  'first-use': FIRST_USE,
  'wiped-etcd': WIPED_ETCD,
}
