import { editDistance, GomqError, optionText } from '@gomq/protocol'
import { homePath, withoutPasswords } from '@gomq/protocol/node'
import { parse as parseToml, TomlError } from 'smol-toml'
import { memoryPlan } from '../../memory-plan.js'
import { CLIENT_VARIABLES } from './client-variables.js'
import type { CommandLine } from './command-line.js'
import type { Configuration } from './configuration.js'
import { isLoopback } from './loopback.js'
import { formatEndpoint, RefusedValue } from './option-parsers.js'
import { environmentName, flagOf, OPTION_KEYS, OPTIONS, SECRETS } from './option-table.js'

/** Sources of the configuration other than the command line. */
export interface ConfigurationSources {
  readonly environment: Readonly<Record<string, string | undefined>>
  /**
   * Reads the text of the configuration file.
   * @throws GomqError  the file is not text; the caller puts the file's name in front of the message
   */
  readFile(path: string): string
  /** The memory that the process may use, for `--memory-bytes auto`; missing: no limit is known. */
  readonly memoryBytes?: number
}

/** A configuration, and possible mistakes that the broker should warn about. */
export interface LoadedConfiguration {
  readonly configuration: Configuration
  /** Name of the configuration file if it sets no option, perhaps because copying it has failed. */
  readonly emptyFile?: string
  /**
   * Variables that begin with `GOMQ_` but are not options of this broker. They may belong to another program.
   */
  readonly unknownVariables: readonly string[]
}

/**
 * Merges the sources and checks the result. The command line overrides the environment, which overrides the file, which
 * overrides the defaults.
 * @throws GomqError CONFIG_INVALID  names the value, its source, and what to write instead
 */
export function loadConfiguration(
  commandLine: Extract<CommandLine, { kind: 'run' }>,
  sources: ConfigurationSources,
): LoadedConfiguration {
  if (sources.environment['GOMQ_ADMIN_PASSWORD'])
    throw invalid(
      'GOMQ_ADMIN_PASSWORD is not an option, and would protect nothing; put the password into a file, and name that in GOMQ_ADMIN_PASSWORD_FILE',
    )
  const named = commandLine.configFile ?? sources.environment['GOMQ_CONFIG'] ?? ''
  const file = optionText(named) === '' ? undefined : homePath(named)
  const values = new Map<string, unknown>()
  const origins = new Map<string, string>()
  const put = (flag: string, value: unknown, origin: string): void => {
    values.set(flag, value)
    origins.set(flag, origin)
  }
  for (const key of OPTION_KEYS) put(flagOf(key), OPTIONS[key].fallback ?? '', 'default')
  const written = file === undefined ? [] : readConfigurationFile(file, sources)
  for (const [flag, value] of written) put(flag, value, `file ${file}`)
  for (const key of OPTION_KEYS) {
    const variable = environmentName(key)
    const value = sources.environment[variable]
    // Shells and compose files often set empty variables. These are ignored, unless the option's default is empty, too.
    if (value !== undefined && (optionText(value) !== '' || OPTIONS[key].fallback === undefined))
      put(flagOf(key), value, `environment variable ${variable}`)
  }
  for (const [flag, value] of commandLine.values) put(flag, value, 'command line')
  const configuration = check(values, origins, sources.memoryBytes)
  checkTls(configuration)
  if (configuration.oidcIssuer !== undefined) checkOidc(configuration)
  if (configuration.etcd.length > 0) checkCluster(configuration)
  return {
    configuration,
    ...(file !== undefined && written.length === 0 && { emptyFile: file }),
    unknownVariables: unknownVariables(sources.environment),
  }
}

function readConfigurationFile(file: string, sources: ConfigurationSources): [string, unknown][] {
  let text: string
  try {
    text = sources.readFile(file).replace(/\r\n?/g, '\n')
  } catch (cause) {
    if (cause instanceof GomqError) throw invalid(`the configuration file ${file} ${cause.message}`, cause)
    throw invalid(
      `the configuration file ${file} cannot be read (${(cause as Error).message}); name one that exists`,
      cause,
    )
  }
  try {
    return Object.entries(parseToml(text))
  } catch (error) {
    if (!(error instanceof TomlError)) throw error
    // Only the first line of the parser's message is used, and the error is not passed on as the cause. The other lines
    // quote the file, which may contain a secret.
    const reason = error.message.split('\n', 1)[0]!.replace('Invalid TOML document: ', '')
    throw invalid(
      `the configuration file ${file} is not valid TOML in line ${error.line}, column ${error.column}: ${reason}${adviceOnToml(text, error, reason)}`,
    )
  }
}

/** @param reason  the first line of the parser's message, which does not quote the file */
function adviceOnToml(text: string, { line, column }: TomlError, reason: string): string {
  const written = text.split('\n')[line - 1] ?? ''
  // The errors of the TOML parser have no code.
  if (reason.includes('escape')) return "; a path with \\ needs single quotes, as in data-dir = 'C:\\data'"
  if (/^[“”„‟‘’‚‛«»]/.test(written.slice(column - 1)))
    return '; text needs straight double quotes ("), not other quotation marks'
  if (/^[^"'#]*[^\P{White_Space}\t\r ]/u.test(written))
    return '; the line has a no-break space or a similar character outside of quotation marks; use a normal space'
  if (/^\s*[\w-]+(\s*:|\s+[^\s=])/.test(written))
    return '; write = between an option and its value, as in log-level = "info"'
  return reason === 'invalid value' ? '; text needs quotation marks, as in log-level = "info"' : ''
}

/** Checks each value with its schema, whatever its source. Unknown options are refused. */
function check(
  values: ReadonlyMap<string, unknown>,
  origins: ReadonlyMap<string, string>,
  memoryBytes: number | undefined,
): Configuration {
  const problems: string[] = []
  const checked: Partial<Record<keyof Configuration, unknown>> = {}
  for (const key of OPTION_KEYS) {
    const flag = flagOf(key)
    const value = values.get(flag)
    const { schema, auto } = OPTIONS[key]
    const text = typeof value === 'string' ? optionText(value) : value
    try {
      // The options that follow from the memory come after `memoryBytes` and `tlsCert`.
      checked[key] =
        auto && text === 'auto'
          ? auto(memoryPlan(checked.memoryBytes as number | undefined), checked.tlsCert !== undefined)
          : schema(text, value)
      if (key === 'memoryBytes') checked[key] ??= memoryBytes
    } catch (error) {
      if (!(error instanceof RefusedValue)) throw error
      const shown = SECRETS.includes(key) ? '...' : withoutPasswords(JSON.stringify(value))
      problems.push(`${flag} = ${shown} (${origins.get(flag)}) ${error.message}`)
    }
  }
  const flags = new Set(OPTION_KEYS.map(flagOf))
  for (const [flag, value] of values)
    if (!flags.has(flag))
      problems.push(`'${flag}' (${origins.get(flag)}) is not an option; ${adviceOn(flag, value, flags)}`)
  if (problems.length > 0) throw invalid(problems.join('\n'))
  return checked as Configuration
}

/**
 * Suggests the option that was meant, if its name is written in another style: `segment_bytes`, `segmentBytes`,
 * `Segment-Bytes`, `GOMQ_SEGMENT_BYTES`.
 */
function adviceOn(flag: string, value: unknown, flags: ReadonlySet<string>): string {
  const name = flag
    .replace(/([a-z])([A-Z])/g, '$1-$2')
    .replace(/[\s_.]+/g, '-')
    .toLowerCase()
    .replace(/^-+|^gomq-/, '')
  if (flags.has(name)) return `write ${name}`
  return typeof value === 'object' && !Array.isArray(value)
    ? `options do not belong in a table: leave out [${flag}] and '${flag}.'`
    : "'gomq --help-all' shows every option"
}

function checkOidc({ oidcClientId, oidcRoles }: Configuration): void {
  if (oidcClientId === undefined)
    throw invalid('--oidc-issuer needs the id under which the provider knows the console; add --oidc-client-id')
  if (oidcRoles.length === 0)
    throw invalid("--oidc-issuer lets in only groups that have a role; add --oidc-roles, as in 'developers=monitor'")
}

function checkTls(configuration: Configuration): void {
  const { tlsCert, tlsKey, tlsCa, clusterCa, tcpPlain, httpPlain, http } = configuration
  if (httpPlain !== undefined && http === undefined)
    throw invalid('--http-plain is a second address for HTTP, and --http is off; give --http an address')
  if (tlsCert !== undefined) return
  const needy = {
    'cluster-ca': clusterCa,
    'tls-key': tlsKey,
    'tls-ca': tlsCa,
    'tcp-plain': tcpPlain,
    'http-plain': httpPlain,
  }
  for (const [flag, value] of Object.entries(needy))
    if (value !== undefined) throw invalid(`--${flag} works only with TLS, and there is no certificate; add --tls-cert`)
}

/**
 * Checks that the advertised addresses can be reached, and that no program without the secret can pose as a broker of
 * the cluster.
 */
function checkCluster(configuration: Configuration): void {
  const { tcp, http, replication, advertiseTcp, advertiseHttp, advertiseReplication, clusterSecret } = configuration
  const { tcpInside, advertiseTcpInside } = configuration
  const listeners = [
    ['tcp', tcp, advertiseTcp],
    ['tcp-inside', tcpInside, advertiseTcpInside],
    ['http', http, advertiseHttp],
    ['replication', replication, advertiseReplication],
  ] as const
  for (const [flag, listener, advertised] of listeners)
    if (listener?.port === 0 && advertised === undefined)
      throw invalid(
        `--${flag} takes a free port, and the brokers of a cluster must know each other's: name the port, or add --advertise-${flag}`,
      )
  if (clusterSecret === '' && !isLoopback(replication.host))
    throw invalid(
      `--replication ${formatEndpoint(replication)} can be reached from other machines: add --cluster-secret, the same for all brokers of the cluster`,
    )
  if (configuration.replicationTls !== 'off' && configuration.tlsCert === undefined)
    throw invalid('--replication-tls needs the certificate of this broker; add --tls-cert')
  if (!/^[A-Za-z0-9._-]{1,64}$/.test(configuration.nodeId))
    throw invalid(
      `--node-id ${JSON.stringify(configuration.nodeId)} is the name of this broker in its cluster: use 1 to 64 letters, digits, dots, hyphens and underscores`,
    )
}

/**
 * Other programs, and the service links of Kubernetes, set such variables too. So only a misspelt option is refused.
 * @throws GomqError CONFIG_INVALID
 */
function unknownVariables(environment: ConfigurationSources['environment']): string[] {
  const known = new Set(OPTION_KEYS.map(environmentName))
  known.add('GOMQ_CONFIG')
  const options = [...known]
  for (const variable of CLIENT_VARIABLES) known.add(variable)
  const unknown = Object.keys(environment).filter((variable) => variable.startsWith('GOMQ_') && !known.has(variable))
  for (const variable of unknown) {
    // In a short name only one letter may differ. With two, unrelated names would match.
    const meant = options.find((option) => editDistance(variable, option) <= (option.length < 12 ? 1 : 2))
    if (meant !== undefined && environment[variable])
      throw invalid(`the environment variable ${variable} is not an option; write ${meant}, or remove it`)
  }
  return unknown
}

function invalid(message: string, cause?: unknown): GomqError {
  return new GomqError('CONFIG_INVALID', message, { cause })
}
