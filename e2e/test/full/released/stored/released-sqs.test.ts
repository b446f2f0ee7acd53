import { SQS_ARGS } from '../../../support/clients/sqs.js'
import { expectCheckpoints, leaveCheckpoints } from '../../../support/released/checkpoint-uses.js'
import { QUEUES_ARGS } from '../../../support/released/queue-uses.js'
import { expectSqsRules, leaveSqsRules } from '../../../support/released/sqs-rule-uses.js'
import { expectSqs, leaveSqs } from '../../../support/released/sqs-uses.js'
import { testUses } from '../../../support/released/test-uses.js'

const WITH_SQS = { args: [...QUEUES_ARGS, ...SQS_ARGS], checkArgs: SQS_ARGS }

testUses('sqs', { leave: leaveSqs, check: expectSqs, ...WITH_SQS })
testUses('sqs-rules', { leave: leaveSqsRules, check: expectSqsRules, ...WITH_SQS })
testUses('checkpoints', { leave: leaveCheckpoints, check: expectCheckpoints, ...WITH_SQS })
