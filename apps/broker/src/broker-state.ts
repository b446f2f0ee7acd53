/**
 * State of a broker:
 * - `recovering`: it loads its state, or has not yet started to lead.
 * - `serving`: it leads and accepts clients.
 * - `following`: another broker leads, or none.
 * - `suspended`: it leads, but its lease has expired.
 * - `stopping` and `stopped`: `Broker.shutdown` was called.
 * - `failed`: a bug or a storage failure has ended it.
 */
export type BrokerState = 'recovering' | 'serving' | 'following' | 'suspended' | 'stopping' | 'stopped' | 'failed'
