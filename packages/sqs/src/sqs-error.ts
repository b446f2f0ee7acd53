import { ERROR_TABLE, GomqError } from '@gomq/protocol'
import { SHOWN_LENGTH_MAX } from './limits.js'

/** The errors by their names in the JSON protocol. */
type ErrorType =
  | 'AccessDeniedException'
  | 'BatchEntryIdsNotDistinct'
  | 'BatchRequestTooLong'
  | 'EmptyBatchRequest'
  | 'IncompleteSignature'
  | 'InternalFailure'
  | 'InvalidAction'
  | 'InvalidAttributeName'
  | 'InvalidAttributeValue'
  | 'InvalidBatchEntryId'
  | 'InvalidClientTokenId'
  | 'InvalidMessageContents'
  | 'InvalidParameterValueException'
  | 'MissingAuthenticationToken'
  | 'MissingRequiredParameterException'
  | 'QueueDoesNotExist'
  | 'QueueNameExists'
  | 'ReceiptHandleIsInvalid'
  | 'RequestExpired'
  | 'RequestThrottled'
  | 'ResourceNotFoundException'
  | 'ServiceUnavailable'
  | 'SignatureDoesNotMatch'
  | 'TooManyEntriesInBatchRequest'
  | 'UnsupportedOperation'

/** The names that differ in the Query protocol. */
const QUERY_CODES: Partial<Record<ErrorType, string>> = {
  AccessDeniedException: 'AccessDenied',
  BatchEntryIdsNotDistinct: 'AWS.SimpleQueueService.BatchEntryIdsNotDistinct',
  BatchRequestTooLong: 'AWS.SimpleQueueService.BatchRequestTooLong',
  EmptyBatchRequest: 'AWS.SimpleQueueService.EmptyBatchRequest',
  InvalidBatchEntryId: 'AWS.SimpleQueueService.InvalidBatchEntryId',
  InvalidParameterValueException: 'InvalidParameterValue',
  MissingRequiredParameterException: 'MissingParameter',
  QueueDoesNotExist: 'AWS.SimpleQueueService.NonExistentQueue',
  QueueNameExists: 'QueueAlreadyExists',
  TooManyEntriesInBatchRequest: 'AWS.SimpleQueueService.TooManyEntriesInBatchRequest',
  UnsupportedOperation: 'AWS.SimpleQueueService.UnsupportedOperation',
}

/** An error of SQS. Where Amazon has the same error, the message is Amazon's, because programs compare it. */
export class SqsError extends GomqError {
  readonly type: ErrorType
  readonly status: number

  constructor(type: ErrorType, message: string, status = 400) {
    // The broker counts refusals by this code, and logs failed sign-ins.
    super(status === 403 ? 'AUTH_FAILED' : 'INVALID_ARGUMENT', message)
    this.type = type
    this.status = status
  }

  get queryCode(): string {
    return QUERY_CODES[this.type] ?? this.type
  }

  get fault(): 'Sender' | 'Receiver' {
    return this.status < 500 ? 'Sender' : 'Receiver'
  }
}

/** The error of SQS for one of the broker. SDKs repeat a request after status 503. */
export function sqsErrorOf(error: GomqError): SqsError {
  if (error instanceof SqsError) return error
  const { message } = error
  switch (error.code) {
    case 'NO_SUCH_GROUP':
      return noSuchQueue()
    case 'AUTH_FAILED':
      return new SqsError('InvalidClientTokenId', message, 403)
    case 'NOT_AUTHORIZED':
      return new SqsError('AccessDeniedException', message, 403)
    case 'SUBSCRIPTION_IN_USE':
    case 'UNSUPPORTED_FEATURE':
      return new SqsError('UnsupportedOperation', message)
    case 'LIMIT_EXCEEDED':
      return new SqsError('RequestThrottled', message, 503)
    case 'OUTCOME_UNKNOWN':
      return new SqsError('ServiceUnavailable', message, 503)
    case 'INTERNAL':
      return new SqsError('InternalFailure', message, 500)
    default: {
      const { retriable, httpStatus } = ERROR_TABLE[error.code]
      return retriable || httpStatus >= 500 ? new SqsError('ServiceUnavailable', message, 503) : invalid(message)
    }
  }
}

/** The error for a queue that is missing, or hidden from the user. */
export function noSuchQueue(): SqsError {
  return new SqsError('QueueDoesNotExist', 'The specified queue does not exist.')
}

/** The error for a required parameter. */
export function missing(name: string): SqsError {
  return new SqsError('MissingRequiredParameterException', `The request must contain the parameter ${name}.`)
}

/** The general error for bad input. */
export function invalid(message: string): SqsError {
  return new SqsError('InvalidParameterValueException', message)
}

/** The error for the value of one parameter. */
export function invalidValue(name: string, value: string | number, reason: string): SqsError {
  return invalid(`Value ${shortened(String(value))} for parameter ${name} is invalid. Reason: ${reason}.`)
}

/** A client's text, for an error message. */
export function shortened(text: string): string {
  return text.slice(0, SHOWN_LENGTH_MAX)
}
