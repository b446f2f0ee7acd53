#!/usr/bin/env node
// Health check: exits with 0 if the broker that wrote this --ready-file is ready for clients. Asks `/readyz` if HTTP is
// on; otherwise only opens a TCP connection.
import { readFileSync } from 'node:fs'
import { get as getPlain } from 'node:http'
import { get as getTls } from 'node:https'
import { connect } from 'node:net'

const file = process.argv[2] ?? process.env.GOMQ_READY_FILE
const [, tcp, http, tls] = /tcp=(\S+) http=(\S+)( tls=on)?/.exec(readFileSync(file, 'utf8'))

if (http === 'off') {
  const [, host, port] = /^\[?(.*?)\]?:(\d+)$/.exec(tcp)
  connect(Number(port), host)
    .once('connect', () => process.exit(0))
    .once('error', () => process.exit(1))
} else {
  const finish = ({ statusCode }) => process.exit(statusCode === 200 ? 0 : 1)
  const request =
    tls === undefined
      ? getPlain(`http://${http}/readyz`, finish)
      : // No certificate check: the request is local and has no secret, and the certificate is for other host names.
        getTls(`https://${http}/readyz`, { rejectUnauthorized: false }, finish)
  request.once('error', () => process.exit(1))
}
