/** Largest number of brokers that keep a copy of the log. Each publish waits for more than half of them. */
export const REPLICAS_MAX = 9
