import { RpcExceptionsHandler } from '@nestjs/microservices/exceptions/rpc-exceptions-handler.js'

const watched = new WeakMap<object, unknown[]>()
let isInstalled = false

/**
 * Returns a list that gets each error that Nest gives to the exception filters for this context.
 *
 * A transporter gets only what the filter returns, which looks like a result of the handler, and Nest has no hook
 * before the filters. So this wraps the one method through which errors of guards, pipes, interceptors, handlers and
 * scoped providers all pass. It changes nothing for them.
 *
 * The method is not a public interface of Nest. A global filter would not do, because Nest runs one filter per error.
 */
export function filteredErrors(context: object): readonly unknown[] {
  if (!isInstalled) {
    isInstalled = true
    const { prototype } = RpcExceptionsHandler
    const { handle } = prototype
    prototype.handle = function (error, host, ...rest) {
      watched.get(host.getArgByIndex(1))?.push(error)
      return handle.call(this, error, host, ...rest)
    }
  }
  const errors: unknown[] = []
  watched.set(context, errors)
  return errors
}
