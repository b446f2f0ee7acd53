import type { BatchOptions, QueueWorkerOptions, ScheduleOptions, WorkerEvents, WorkerOptions } from '@gomq/client'
import { type ArgumentsHost, Body, createParamDecorator, type ExecutionContext } from '@nestjs/common'
import type { GomqQueueOptions } from '../module-options.js'

/** Options of {@link GomqWorker}: the options of `client.worker`, plus the client to use. */
export interface GomqWorkerOptions extends Omit<WorkerOptions, 'signal'> {
  /** The name that the client's module was given; by default the client without a name. */
  readonly client?: string
  /** The method then gets two arrays: the values and their messages. */
  readonly batch?: BatchOptions
}

/** Options of {@link GomqQueueWorker}: those of `queue.work` and of `client.queue`, plus the client to use. */
export interface GomqQueueWorkerOptions extends GomqQueueOptions, Omit<QueueWorkerOptions, 'signal'> {
  /** The method then gets two arrays: the values and their jobs. */
  readonly batch?: BatchOptions
}

/** What a decorated method handles: a queue, a group or a schedule. */
export interface Handler {
  readonly filters: string | readonly string[]
  readonly options: GomqWorkerOptions
  /** For a queue, `filters` is empty and `options` has only the group of the queue and the client. */
  readonly queue?: { readonly name: string; readonly options: Omit<GomqQueueWorkerOptions, 'client'> }
  readonly schedule?: { readonly name: string; readonly when: ScheduleOptions }
}

/** A handler of a certain method. */
export interface NamedHandler extends Handler {
  /** Names the method in the log. Two classes may have one name. */
  readonly label: string
  /** The same for all handlers of one method: it may have several decorators, and its class several instances. */
  readonly identity: unknown
}

/** What a method with {@link OnGomqWorkerEvent} listens to. */
export interface Listener {
  readonly event: keyof WorkerEvents
  readonly group: string | undefined
}

/** Key of the metadata where Nest keeps the decorators of parameters. */
export const PARAMETERS = '__routeArguments__'

const HANDLERS = 'gomq:handlers'
const LISTENERS = 'gomq:listeners'

/**
 * The names of all decorated methods, by their prototype. The metadata is on the function, as Nest keeps it, and so is
 * lost if another decorator replaces the function.
 */
export const decoratedMethods: Map<object, Set<string | symbol>> = new Map()

const SourceMessage = createParamDecorator((_: unknown, context: ExecutionContext) => context.getArgByIndex(1))

/**
 * Calls the method for each job of a queue. The arguments are the value and the job, and the return value is the job's
 * result. Failures are treated as for {@link GomqWorker}. The queue need not be registered.
 *
 *     @GomqQueueWorker('emails', { concurrency: 10 })
 *     async send(email: EmailDto, job: QueueJob) {}
 *
 * @param options  settings of the queue among them replace those of `GomqModule.registerQueue`
 */
export function GomqQueueWorker(name: string, { client, ...options }: GomqQueueWorkerOptions = {}): MethodDecorator {
  const worker = { group: groupOf(name), ...(client !== undefined && { client }) }
  return handles({ filters: [], options: worker, queue: { name, options } })
}

/**
 * Calls the method for each message of a consumer group. The arguments are the value and the message. When the method
 * returns, the message is done. When it throws, the message is tried again later. A `BadRequestException`, which the
 * pipes of Nest throw for an invalid value, makes the message a dead letter at once.
 *
 *     @GomqWorker('emails/#', { group: 'mailer' })
 *     async send(email: EmailDto, message: GroupMessage) {}
 *
 * @param filters  the topic filters of the group
 */
export function GomqWorker(filters: string | readonly string[], options: GomqWorkerOptions): MethodDecorator {
  return handles({ filters, options })
}

/**
 * Calls the method for each run of a schedule. If several processes have this method, only one of them handles a run.
 * The broker keeps the schedule even after you remove the decorator: `gomqctl schedules delete NAME` removes it.
 *
 *     @GomqSchedule('nightly', { cron: '0 2 * * *', timeZone: 'Europe/Berlin' })
 *     async report() {}
 *
 * @param name     the name of the schedule. Its topic is `schedules/NAME`, and its default group is `schedule-NAME`
 * @param when     see `client.schedule`
 * @param options  see {@link GomqWorker}
 */
export function GomqSchedule(
  name: string,
  when: ScheduleOptions,
  options: Partial<GomqWorkerOptions> = {},
): MethodDecorator {
  const worker: GomqWorkerOptions = { group: `schedule-${name}`, from: 'earliest', ...options }
  return handles({ filters: `schedules/${name}`, options: worker, schedule: { name, when } })
}

/**
 * Calls the method for an event of the workers of its class, with the argument that `worker.on` gives. An error of the
 * method is logged, and changes nothing for the message.
 *
 *     @OnGomqWorkerEvent('dead')
 *     alert({ message, error }: { message: GroupMessage; error: Error }) {}
 *
 * @param options  `queue` or `group` selects the workers of that queue or group instead, in any class, also those of
 *   `@EventPattern`
 */
export function OnGomqWorkerEvent(
  event: keyof WorkerEvents,
  options: { readonly group?: string; readonly queue?: string } = {},
): MethodDecorator {
  const group = options.queue === undefined ? options.group : groupOf(options.queue)
  return (target, name, descriptor) => append(LISTENERS, { event, group }, target, name, descriptor)
}

/** Whether a guard, interceptor or filter runs for a message of a worker, and not for a request. */
export function isGomqContext(host: ArgumentsHost): boolean {
  return host.getType<string>() === 'gomq'
}

/** The groups and schedules that a method handles; empty for most methods. */
export function handlersOf(method: unknown): readonly Handler[] {
  return typeof method === 'function' ? (Reflect.getMetadata(HANDLERS, method) ?? []) : []
}

/** The events that a method listens to; empty for most methods. */
export function listenersOf(method: unknown): readonly Listener[] {
  return typeof method === 'function' ? (Reflect.getMetadata(LISTENERS, method) ?? []) : []
}

function groupOf(queue: string): string {
  return `$queues/${queue}`
}

function handles(handler: Handler): MethodDecorator {
  return (target, name, descriptor) => {
    append(HANDLERS, handler, target, name, descriptor)
    // Nest runs pipes only for parameters with a decorator, so a parameter without one gets a decorator here.
    const parameters: Record<string, { index: number }> =
      Reflect.getMetadata(PARAMETERS, target.constructor, name) ?? {}
    const decorated = new Set(Object.values(parameters).map(({ index }) => index))
    if (!decorated.has(0)) Body()(target, name, 0)
    if (!decorated.has(1)) SourceMessage()(target, name, 1)
  }
}

function append(key: string, item: object, target: object, name: string | symbol, descriptor?: PropertyDescriptor) {
  const method: unknown = descriptor?.value
  if (typeof method !== 'function')
    throw new Error(
      `${target.constructor.name}.${String(name)} is not a method; write it as one, and put GoMQ's decorator below any that turns it into a property`,
    )
  Reflect.defineMetadata(key, [...(Reflect.getMetadata(key, method) ?? []), item], method)
  decoratedMethods.set(target, (decoratedMethods.get(target) ?? new Set()).add(name))
}
