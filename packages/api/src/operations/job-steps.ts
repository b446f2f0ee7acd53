import { JOB_STEPS_MAX } from '@gomq/protocol'
import { digits } from '../field.js'
import type { Operation } from '../operation.js'
import { CHOICE_FIELDS, type JobChoice, VALUE_LENGTH } from '../parts/job-choice.js'
import { STEP_SHAPE, type StepInfo } from '../parts/step-info.js'
import { count, list, object } from '../shape.js'

interface StepsQuery extends JobChoice {
  readonly skip?: number | undefined
  readonly limit?: number | undefined
  readonly valueLength?: number | undefined
}

interface JobSteps {
  readonly steps: readonly StepInfo[]
  readonly total: number
}

export const getJobSteps: Operation<StepsQuery, JobSteps> = {
  method: 'GET',
  path: '/v1/jobs/steps',
  jobValuesIn: 'answer',
  permission: 'user',
  summary: 'The named steps that a job has stored, with their results.',
  input: {
    ...CHOICE_FIELDS,
    skip: digits(0, JOB_STEPS_MAX, 'Leaves out so many of the first steps.'),
    limit: digits(1, JOB_STEPS_MAX, 'At most so many steps. Missing: all.'),
    valueLength: VALUE_LENGTH,
  },
  answer: {
    description: 'The steps.',
    shape: object<JobSteps>({
      steps: list(STEP_SHAPE, 'In the order in which they were stored.'),
      total: count('How many steps the job has.'),
    }),
  },
  problems: [403, 404],
}
