import { GomqError } from '@gomq/client'
import { expect, test } from 'vitest'
import { withOrigin } from '../../src/connecting/origin.js'
import { buildProgram } from '../../src/program/program.js'

const FAILURE = new GomqError('UNAVAILABLE', 'no broker listens at old:9000; name another with --connect host:port', {
  subcode: 'NATIVE_ADDRESS',
})

test.each([
  ['env', undefined, 'the environment variable GOMQ_CONNECT'],
  ['context', undefined, "the context in use, which 'gomqctl context show' prints"],
  ['named context', 'prod', "the context 'prod'"],
])('the error for an address from %s names its origin', (source, context, origin) => {
  const program = buildProgram()
  program.setOptionValue('context', context)
  program.setOptionValueWithSource('connect', ['gomq://old:9000'], source)
  const reported = withOrigin(FAILURE, program) as GomqError
  expect(reported.code).toBe('UNAVAILABLE')
  expect(reported.message).toBe(`${FAILURE.message}; the address comes from ${origin}`)
})

test('no origin is added for an address from the command line, a default one, or another failure', () => {
  const program = buildProgram()
  expect(withOrigin(FAILURE, program)).toBe(FAILURE)
  program.setOptionValueWithSource('connect', ['gomq://old:9000'], 'cli')
  expect(withOrigin(FAILURE, program)).toBe(FAILURE)
  program.setOptionValueWithSource('connect', ['gomq://old:9000'], 'env')
  const other = new GomqError('INVALID_TOPIC', 'the topic "--connect/#" holds a wildcard')
  expect(withOrigin(other, program)).toBe(other)
})

test('an error that a command has wrapped names the origin of the address that it advises', () => {
  const program = buildProgram()
  program.setOptionValueWithSource('http', 'http://old:8000', 'env')
  const cause = new GomqError('UNAVAILABLE', 'no broker answers', { subcode: 'HTTP_ADDRESS' })
  const reported = withOrigin(new GomqError(cause.code, 'line 3', { cause }), program) as GomqError
  expect(reported.message).toBe('line 3; the address comes from the environment variable GOMQ_HTTP')
})
