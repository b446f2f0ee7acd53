import { Module } from '@nestjs/common'
import { DiscoveryModule } from '@nestjs/core'
import { GomqHealthIndicator } from './gomq-health.js'
import { GomqWorkers } from './workers/gomq-workers.js'

/** The providers that exist only once, whatever the number of clients. */
@Module({
  imports: [DiscoveryModule],
  providers: [GomqWorkers, GomqHealthIndicator],
  exports: [GomqWorkers, GomqHealthIndicator],
})
export class GomqSharedModule {}
