import type { Operation } from '../operation.js'
import { CHOICE_FIELDS, type JobChoice } from '../parts/job-choice.js'
import { STEP_SHAPE, type StepInfo } from '../parts/step-info.js'
import { list, object } from '../shape.js'

interface JobSteps {
  readonly steps: readonly StepInfo[]
}

export const getJobSteps: Operation<JobChoice, JobSteps> = {
  method: 'GET',
  path: '/v1/jobs/steps',
  jobValuesIn: 'answer',
  permission: 'user',
  summary: 'The named steps that a job has stored, with their results.',
  input: CHOICE_FIELDS,
  answer: {
    description: 'All steps.',
    shape: object<JobSteps>({ steps: list(STEP_SHAPE, 'In the order in which they were stored.') }),
  },
  problems: [403, 404],
}
