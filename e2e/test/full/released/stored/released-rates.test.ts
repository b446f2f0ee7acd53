import { expectAccounts, leaveAccounts } from '../../../support/released/account-uses.js'
import { expectCharges, leaveCharges } from '../../../support/released/charge-uses.js'
import { expectCosts, leaveCosts } from '../../../support/released/cost-uses.js'
import { expectLoans, FULL_DISK_ARGS, leaveLoans } from '../../../support/released/loan-uses.js'
import { expectQueueCalls, leaveQueueCalls } from '../../../support/released/queue-call-uses.js'
import { testUses } from '../../../support/released/test-uses.js'

testUses('queue-calls', { leave: leaveQueueCalls, check: expectQueueCalls })
testUses('costs', { leave: leaveCosts, check: expectCosts })
testUses('charges', { leave: leaveCharges, check: expectCharges })
testUses('loans', {
  leave: leaveLoans,
  check: expectLoans,
  checkArgs: FULL_DISK_ARGS,
  error: 'the disk is nearly full',
})
testUses('accounts', { leave: leaveAccounts, check: expectAccounts })
