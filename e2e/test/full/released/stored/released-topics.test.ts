import { DEVICES_ARGS, expectDevices, leaveDevices } from '../../../support/released/device-uses.js'
import { expectGroupDefaults, leaveGroupDefaults } from '../../../support/released/group-default-uses.js'
import { EVERYTHING_ARGS } from '../../../support/released/one-of-everything.js'
import { QUEUES_ARGS } from '../../../support/released/queue-uses.js'
import { expectSeeks, leaveSeeks } from '../../../support/released/seek-uses.js'
import { expectSignOn, leaveSignOn } from '../../../support/released/sign-on-uses.js'
import { expectSignedSessions, leaveSignedSessions } from '../../../support/released/signed-token-uses.js'
import { testUses } from '../../../support/released/test-uses.js'
import { expectTombstones, leaveTombstones } from '../../../support/released/tombstone-uses.js'

testUses('tombstones', {
  leave: leaveTombstones,
  check: expectTombstones,
  args: EVERYTHING_ARGS,
  checkArgs: EVERYTHING_ARGS,
})
testUses('devices', {
  leave: leaveDevices,
  check: expectDevices,
  args: [...QUEUES_ARGS, ...DEVICES_ARGS],
  checkArgs: DEVICES_ARGS,
})
testUses('group-defaults', { leave: leaveGroupDefaults, check: expectGroupDefaults, checkArgs: DEVICES_ARGS })
testUses('seeks', { leave: leaveSeeks, check: expectSeeks })
testUses('sign-on', { leave: leaveSignOn, check: expectSignOn })
testUses('signed-tokens', { leave: leaveSignedSessions, check: expectSignedSessions })
