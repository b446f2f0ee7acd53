import { expectPins, leavePins } from '../../../support/released/pin-uses.js'
import { expectQueues, leaveQueues } from '../../../support/released/queue-uses.js'
import { expectSchedulePins, leaveSchedulePins } from '../../../support/released/schedule-pin-uses.js'
import { testUses } from '../../../support/released/test-uses.js'

testUses('queues', { leave: leaveQueues, check: expectQueues })
testUses('pins', { leave: leavePins, check: expectPins })
testUses('schedule-pins', { leave: leaveSchedulePins, check: expectSchedulePins })
