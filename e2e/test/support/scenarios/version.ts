import { fileURLToPath } from 'node:url'
import { BROKER_MAIN, BrokerProcess } from '../processes/broker-process.js'
import { Release } from '../released/release.js'
import { PYTHON_PACKAGE } from '../workers/worker-process.js'

/** The broker, gomqctl and libraries of one version. */
export type Installation = Pick<Release, 'broker' | 'gomqctl' | 'clientUrl' | 'pythonPath' | 'client' | 'postgres'>

const CHECKOUT: Installation = {
  broker: BROKER_MAIN,
  gomqctl: fileURLToPath(new URL('../../../../apps/gomqctl/bin/gomqctl.js', import.meta.url)),
  clientUrl: import.meta.resolve('@gomq/client'),
  pythonPath: PYTHON_PACKAGE,
  client: () => import('@gomq/client'),
  postgres: () => import('@gomq/postgres'),
}

/** A version of GoMQ, with the broker that the programs of a file share. Both are set up when first needed. */
export class Version {
  readonly #release: string | undefined
  #unpacked: Release | undefined
  #sharedBroker: BrokerProcess | undefined

  /** @param release  such as `0.13.0`; undefined: today's code */
  constructor(release?: string) {
    this.#release = release
  }

  get installation(): Installation {
    return this.#release === undefined ? CHECKOUT : (this.#unpacked ??= new Release(this.#release))
  }

  async sharedBroker(): Promise<BrokerProcess> {
    return (this.#sharedBroker ??= await BrokerProcess.start({ main: this.installation.broker }))
  }

  /** Ends the broker, and removes what was unpacked. The next file sets them up again. */
  async reset(): Promise<void> {
    await this.#sharedBroker?.[Symbol.asyncDispose]()
    this.#unpacked?.[Symbol.dispose]()
    this.#sharedBroker = this.#unpacked = undefined
  }
}
