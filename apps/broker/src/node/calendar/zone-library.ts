import moment from 'moment-timezone'

/** The library with the tz database. Loading it is slow, so the build makes the first call do that. */
export const zoneLibrary = (): typeof moment => moment
