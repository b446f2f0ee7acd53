#!/usr/bin/env node
// Health check: exits with 0 if the broker that wrote this --ready-file is ready for clients. Asks `/readyz` if HTTP is
// on; otherwise only opens a TCP connection. It prints the reason of a failure, which `docker inspect` shows.
import { readFileSync } from 'node:fs'
import { get as getPlain } from 'node:http'
import { get as getTls } from 'node:https'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'

const { tcp, http, tls } = readFields(process.argv[2] ?? process.env.GOMQ_READY_FILE)

if (http === 'off') {
  const [, host, port] = /^\[?(.*?)\]?:(\d+)$/.exec(tcp)
  connect(Number(port), host, () => process.exit(0)).once('error', ({ message }) => fail(message))
} else {
  const [get, scheme] = tls === 'on' ? [getTls, 'https'] : [getPlain, 'http']
  // No certificate check: the request is local and has no secret, and the certificate is for other host names.
  get(`${scheme}://${http}/readyz`, { rejectUnauthorized: false }, async (answer) =>
    answer.statusCode === 200 ? process.exit(0) : fail(`/readyz answers ${answer.statusCode}: ${await text(answer)}`),
  ).once('error', ({ message }) => fail(message))
}

/** The broker stores its addresses as `name=value`. Which names there are depends on its options and its release. */
function readFields(file) {
  if (file === undefined) fail("pass the path of the broker's --ready-file, or set GOMQ_READY_FILE")
  try {
    const words = readFileSync(file, 'utf8').split(/\s/)
    return Object.fromEntries(words.map((word) => word.split('=')))
  } catch ({ message }) {
    fail(`the broker is not ready, or cannot write its --ready-file: ${message}`)
  }
}

function fail(reason) {
  process.stderr.write(`gomq-health: ${reason}\n`)
  process.exit(1)
}
