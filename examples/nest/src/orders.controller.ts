import { GomqClient } from '@gomq/client'
import { Body, Controller, Post } from '@nestjs/common'

@Controller('orders')
export class OrdersController {
  constructor(private readonly mq: GomqClient) {}

  /** Responds when the order is on disk. */
  @Post()
  async order(@Body() order: { customer: string; total: number }) {
    const { offset } = await this.mq.publish('orders/new', order)
    return { offset }
  }
}
