/** The feature that a client asks for in CONNECT to take back the credit of a member of a group. */
export const CREDIT_RESET_FEATURE = 'credit-reset'
