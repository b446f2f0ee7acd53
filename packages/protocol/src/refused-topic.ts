/**
 * The topic of the dead letters for MQTT messages that cannot be stored. A group's name has no `/`, so this is not the
 * default topic of any group's dead letters.
 */
export const REFUSED_TOPIC = 'dead/mqtt/refused'
