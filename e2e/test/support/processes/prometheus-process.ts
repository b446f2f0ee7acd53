import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { freePort } from '@gomq/test-support'
import { missing } from '@gomq/test-support/node'
import { until } from '../until.js'

/** Why tests cannot use Prometheus; undefined if they can. */
export const prometheusMissing: string | undefined = missing('prometheus')

const ALERTS = fileURLToPath(new URL('../../../../ops/alerts.yml', import.meta.url))

/** The alerts of `ops/`, with seconds instead of minutes and with the lowest thresholds. */
function hastyAlerts(): string {
  return (
    readFileSync(ALERTS, 'utf8')
      .replaceAll(/^ +for: .*\n/gm, '')
      .replaceAll(/\[\d+[mh]\]/g, '[3s]')
      .replace('offset 10m', 'offset 3s')
      // Looks only a second ahead, because other programs write to the same disk.
      .replace('[3s], 86400)', '[3s], 1)')
      .replace('14 * 86400', '0')
      .replace('group_behind_seconds > 300', 'group_behind_seconds > 0')
      .replace('> 0.5', '> 0')
  )
}

/** Prometheus with the alerts of `ops/`. It reads the metrics of some brokers four times a second. */
export class PrometheusProcess {
  readonly #directory: string
  readonly #child: ChildProcess
  readonly #url: string

  private constructor(directory: string, child: ChildProcess, url: string) {
    this.#directory = directory
    this.#child = child
    this.#url = url
  }

  /** @param targets  host:port of each broker's HTTP */
  static async start(targets: readonly string[]): Promise<PrometheusProcess> {
    const directory = mkdtempSync(join(tmpdir(), 'gomq-prometheus-'))
    const config = {
      global: { scrape_interval: '250ms', scrape_timeout: '250ms', evaluation_interval: '250ms' },
      rule_files: ['alerts.yml'],
      scrape_configs: [{ job_name: 'gomq', static_configs: [{ targets }] }],
    }
    writeFileSync(join(directory, 'alerts.yml'), hastyAlerts())
    // Every JSON document is valid YAML.
    writeFileSync(join(directory, 'prometheus.yml'), JSON.stringify(config))
    const address = `127.0.0.1:${await freePort()}`
    const child = spawn(
      'prometheus',
      [
        ...['--config.file', 'prometheus.yml', '--storage.tsdb.path', 'data', '--log.level', 'error'],
        ...['--web.listen-address', address, '--query.lookback-delta', '2s'],
      ],
      { cwd: directory, stdio: 'inherit' },
    )
    const prometheus = new PrometheusProcess(directory, child, `http://${address}`)
    await until(
      'Prometheus answers',
      async () => (await fetch(`http://${address}/-/ready`).catch(() => undefined))?.ok === true,
    )
    return prometheus
  }

  /** The names of the alerts that are firing, sorted. */
  async alerts(): Promise<string[]> {
    const answer = (await (await fetch(`${this.#url}/api/v1/alerts`)).json()) as {
      readonly data: { readonly alerts: readonly { readonly labels: { readonly alertname: string } }[] }
    }
    return [...new Set(answer.data.alerts.map(({ labels }) => labels.alertname))].sort()
  }

  /** Number of series that a query of `ops/dashboard.json` has now. */
  async seriesOf(query: string): Promise<number> {
    const filled = query.replaceAll('$job', '.+').replaceAll('$__rate_interval', '3s')
    const answer = (await (await fetch(`${this.#url}/api/v1/query?query=${encodeURIComponent(filled)}`)).json()) as {
      readonly data?: { readonly result: readonly unknown[] }
      readonly error?: string
    }
    if (answer.data === undefined) throw new Error(answer.error)
    return answer.data.result.length
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const ended = new Promise((resolve) => this.#child.once('exit', resolve))
    this.#child.kill('SIGKILL')
    await ended
    rmSync(this.#directory, { recursive: true, force: true })
  }
}
