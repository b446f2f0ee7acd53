import { type Command, Option } from 'commander'
import {
  DEFAULT_ADDRESS,
  DEFAULT_HTTP_ADDRESS,
  parseAddresses,
  parseFlag,
  parseHttpAddress,
  parseKeepAlive,
  parseQos,
  parseSessionExpiry,
  parseTopicFilter,
  parseTopicName,
} from './options.js'
import { userPath } from './user-path.js'

/**
 * The options that may stand before any command. Each has an environment variable, which is used if the option is not
 * given: `GOMQ_CLIENT_ID` for `--client-id`.
 */
export function globalOptions(): readonly Option[] {
  const options = [
    new Option('--context <name>', "context that supplies default options; '' for none"),
    new Option('-c, --connect <host:port>', 'broker address, or a comma-separated list to try in turn')
      .argParser(parseAddresses)
      .default(parseAddresses(DEFAULT_ADDRESS), DEFAULT_ADDRESS),
    new Option('--http <host:port>', "the broker's HTTP address, to administer it there and not at its native port")
      .argParser(parseHttpAddress)
      .default(parseHttpAddress(DEFAULT_HTTP_ADDRESS), DEFAULT_HTTP_ADDRESS),
    new Option(
      '-t, --topic <topic>',
      'topic to publish to; filter (+, #) to subscribe to or list, may be repeated',
    ).argParser(parseTopicFilter),
    new Option('-q, --qos <0|1|2>', '0: usually not stored; 1: stored and acknowledged; 2: exactly once')
      .argParser(parseQos)
      .default(0),
    new Option('-r, --retain <0|1>', "1, or no value: keep the message as the topic's last value")
      .argParser(parseFlag)
      .default(false, '0'),
    ...connectionOptions(),
  ]
  for (const option of options)
    if (!option.negate) option.env(`GOMQ_${option.name().toUpperCase().replaceAll('-', '_')}`)
  return options
}

function connectionOptions(): readonly Option[] {
  return [
    new Option('--client-id <id>', 'identity of this client; needed for sub --name'),
    new Option('--username <name>', 'name of the user, for a broker that asks for one'),
    new Option('--password <password>', 'password of the user; others may see it in the list of processes'),
    new Option('--password-file <file>', 'file with the password; a line end after it is ignored').argParser(userPath),
    new Option('--ca <file>', "CA that signed the broker's certificate, for gomqs:// and https://").argParser(userPath),
    new Option('--cert <file>', 'client certificate, if the broker requires one').argParser(userPath),
    new Option('--cert-key <file>', 'its key, if that is not in the same file').argParser(userPath),
    new Option('--keep-alive <s>', 'seconds between heartbeats; 0: an hour (default: 10)').argParser(parseKeepAlive),
    new Option(
      '--clean-session <0|1>',
      '1: discard the session of this client; 0: keep it, with the position of sub, with or without --name',
    ).argParser(parseFlag),
    new Option('--no-clean-session', 'the same as --clean-session 0; needs --client-id'),
    new Option(
      '--session-expiry <time>',
      'how long the broker keeps the session: 3600s, 12h, 7d, never (default: while it has room)',
    ).argParser(parseSessionExpiry),
    new Option(
      '--compression <how>',
      'deflate: compress published messages; the broker stores them compressed',
    ).choices(['none', 'deflate']),
    new Option(
      '--will-topic <topic>',
      'topic of the will, which the broker publishes if this client is lost',
    ).argParser(parseTopicName),
    new Option('--will-message <text>', 'message of the will; empty by default'),
    new Option('--will-qos <0|1|2>', 'QoS of the will (default: 1)').argParser(parseQos),
    new Option('--will-retain <0|1>', "1: keep the will as the topic's last value (default: 0)").argParser(parseFlag),
  ]
}

/** Adds the global options to the program, including `--json` and `--quiet`. */
export function addGlobalOptions(program: Command): void {
  for (const option of globalOptions()) program.addOption(option)
  program
    .option('--json', 'results as JSON, one object per line')
    .option('--quiet', 'print no summaries and hints on stderr, only errors')
}
