package io.gobridge.mqtt.autoconfigure.properties;

/**
 * What is published on each connection, as the counterpart of the last will.
 */
public final class BirthProperties extends MessageProperties {

}
