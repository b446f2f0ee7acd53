const KINDS = ['email', 'invoice', 'sync', 'report', 'webhook']
const PRIORITIES = 3
const TENANTS = Array.from({ length: 100 }, (_, i) => `customer-${i}`)

let seed = 1

/** A whole number below `count`. Each process gets the same sequence. */
export function drawBelow(count: number): number {
  seed = (seed * 48_271) % 2_147_483_647
  return seed % count
}

/** The traits of the next job of the mix. They are drawn, since tenants that take turns would flatter GoMQ. */
export function nextTraits(): { readonly kind: string; readonly priority: number; readonly tenant: string } {
  return {
    kind: KINDS[drawBelow(KINDS.length)]!,
    priority: drawBelow(PRIORITIES),
    tenant: TENANTS[drawBelow(TENANTS.length)]!,
  }
}
