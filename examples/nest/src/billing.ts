import { GomqClient, type GroupMessage } from '@gomq/client'
import { GomqSchedule, GomqWorker } from '@gomq/nestjs'
import { Body, Injectable, Logger, ParseFloatPipe } from '@nestjs/common'

@Injectable()
export class Billing {
  /** Total of the orders since the last report. */
  sales = 0

  constructor(private readonly mq: GomqClient) {}

  /** Pipes can check a part of the message. An order without a total becomes a dead letter. */
  @GomqWorker('orders/#', { group: 'billing', from: 'earliest' })
  async bill(@Body('total', ParseFloatPipe) total: number, message: GroupMessage) {
    // The invoice and the acknowledgement of the order are stored together, or not at all.
    await this.mq.transaction().publish('invoices', { order: message.offset, total }).ack(message).commit()
    this.sales += total
  }

  @GomqSchedule('sales-report', { cron: '0 20 * * *', timeZone: 'Europe/Berlin' })
  report() {
    new Logger(Billing.name).log(`sales of today: ${this.sales}`)
    this.sales = 0
  }
}
