/** The session expiry, in seconds, that stands for no expiry. */
export const SESSION_NEVER_EXPIRES = 0xffff_ffff
