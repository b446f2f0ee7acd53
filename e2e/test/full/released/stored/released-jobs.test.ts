import { expectExclusiveJobs, leaveExclusiveJobs } from '../../../support/released/exclusive-uses.js'
import { expectJobRows, leaveJobRows } from '../../../support/released/job-row-uses.js'
import { expectJobs, leaveJobs } from '../../../support/released/job-uses.js'
import { EVERYTHING_ARGS } from '../../../support/released/one-of-everything.js'
import { expectOutputs, leaveOutputs } from '../../../support/released/output-uses.js'
import { expectPrefetches, leavePrefetches } from '../../../support/released/prefetch-uses.js'
import { expectSuspensions, leaveSuspensions } from '../../../support/released/suspension-uses.js'
import { testUses } from '../../../support/released/test-uses.js'

testUses('jobs', { leave: leaveJobs, check: expectJobs, args: EVERYTHING_ARGS })
testUses('job-rows', { leave: leaveJobRows, check: expectJobRows })
testUses('outputs', { leave: leaveOutputs, check: expectOutputs })
testUses('suspensions', { leave: leaveSuspensions, check: expectSuspensions })
testUses('exclusive', { leave: leaveExclusiveJobs, check: expectExclusiveJobs })
testUses('prefetches', { leave: leavePrefetches, check: expectPrefetches })
