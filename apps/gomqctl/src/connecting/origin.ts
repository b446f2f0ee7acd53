import { GomqError } from '@gomq/client'
import type { Command, Option } from 'commander'

/**
 * Extends an error that advises another `--connect` or `--http`: if the address was not given on the command line, the
 * message says which environment variable or context it comes from. Other errors are returned unchanged.
 */
export function withOrigin(error: unknown, program: Command): unknown {
  if (!(error instanceof GomqError)) return error
  const flag = advisedFlagOf(error)
  if (flag === undefined) return error
  const option = program.options.find(({ long }) => long === flag)
  // With `--connect` as a flag, admin commands use that address, even if the error advises `--http`.
  const isOverridden = flag === '--http' && program.getOptionValueSource('connect') === 'cli'
  if (option === undefined || isOverridden) return error
  const origin = originOf(program, option)
  return origin === undefined
    ? error
    : new GomqError(error.code, `${error.message}; the address comes from ${origin}`, { cause: error })
}

/** A command may have wrapped the error, to say how far it has come. */
function advisedFlagOf({ subcode, cause }: GomqError): string | undefined {
  if (subcode === 'NATIVE_ADDRESS') return '--connect'
  if (subcode === 'HTTP_ADDRESS') return '--http'
  return cause instanceof GomqError ? advisedFlagOf(cause) : undefined
}

function originOf(program: Command, option: Option): string | undefined {
  const source = program.getOptionValueSource(option.attributeName())
  if (source === 'env') return `the environment variable ${option.envVar}`
  if (source !== 'context' && source !== 'named context') return undefined
  const name = program.getOptionValue('context') as string | undefined
  return name === undefined ? "the context in use, which 'gomqctl context show' prints" : `the context '${name}'`
}
