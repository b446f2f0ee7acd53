import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { missingProgram } from '../servers/debian-package.js'
import { gomq, startGomq } from './gomq.js'
import type { System } from './system.js'

const PASSWORD = 'a password of the benchmarks'

/** GoMQ with clients that connect over TLS. */
export const gomqTls: System = {
  ...gomq,
  name: 'gomq-tls',
  only: ['secured'],
  setup: 'as gomq, over TLS 1.3',
  missing: (mayInstall) => missingProgram('openssl', 'openssl', mayInstall),
  start: (workDirectory, isProfiled) =>
    startGomq(workDirectory, isProfiled, (directory) => {
      const file = makeCertificate(directory)
      return { args: ['--tls-cert', file], addressOf: (listening) => `gomqs://${listening}#${file}` }
    }),
}

/** GoMQ with users. The user of the clients has permissions by topic filter. */
export const gomqUsers: System = {
  ...gomq,
  name: 'gomq-users',
  only: ['secured'],
  setup: 'as gomq, for a user with a password who may publish to and subscribe to `bench/#`',
  start: (workDirectory, isProfiled) =>
    startGomq(workDirectory, isProfiled, (directory) => {
      writeFileSync(join(directory, 'password'), PASSWORD)
      const login = { passwordFile: 'password' }
      const users = [
        { name: 'admin', administer: ['#'], ...login },
        { name: 'bench', publish: ['bench/#'], subscribe: ['bench/#'], ...login },
      ]
      const file = join(directory, 'users.json')
      writeFileSync(file, JSON.stringify({ users }))
      const credentials = `bench:${encodeURIComponent(PASSWORD)}`
      return { args: ['--users-file', file], addressOf: (listening) => `gomq://${credentials}@${listening}` }
    }),
}

/** Creates a self-signed certificate for 127.0.0.1. Returns the path of the file with the certificate and its key. */
function makeCertificate(directory: string): string {
  const file = join(directory, 'broker.pem')
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', file]
  const subject = ['-subj', '/CN=bench', '-addext', 'subjectAltName=IP:127.0.0.1', '-days', '2']
  const certificate = execFileSync('openssl', ['req', '-x509', ...key, ...subject], {
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  writeFileSync(file, certificate, { flag: 'a' })
  return file
}
