package io.gobridge.mqtt.autoconfigure;

/**
 * What is published on each connection, as the counterpart of the last will.
 */
final class BirthProperties extends MessageProperties {

}
