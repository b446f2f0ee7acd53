import { optional, type Shapes, string } from '../shape.js'

/** Whose a session or a durable subscription is. */
export interface ClientOwner {
  readonly clientId: string
  /** Missing: the client connected without a user. */
  readonly user?: string
}

/** Shapes of {@link ClientOwner}. */
export const CLIENT_OWNER: Shapes<ClientOwner> = {
  clientId: string(),
  user: optional(string('The user that the client id belongs to; missing: it belongs to no user.')),
}
