package io.gobridge.mqtt.sample.telemetry;

import java.time.Duration;
import java.util.List;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * What the sample brings along.
 *
 * @param embeddedBroker whether a broker runs inside the application; if not, the
 * application connects to {@code gobridge.mqtt.url}
 * @param embeddedBrokerPort the port of that broker on the loopback interface; 0 for a
 * free one, so that several instances can run side by side
 * @param simulator whether readings are made up and published
 * @param handlingTime how long the handler takes for each reading, to see what a slow or
 * a stuck one does
 * @param customers whether the page for the brokers of customers is in use
 * @param customerHosts the hosts that a customer may enter
 */
@ConfigurationProperties("sample")
record SampleProperties(@DefaultValue("true") boolean embeddedBroker, @DefaultValue("0") int embeddedBrokerPort,
		@DefaultValue("true") boolean simulator, @DefaultValue("0s") Duration handlingTime,
		@DefaultValue("false") boolean customers, @DefaultValue( {
				"127.0.0.1", "localhost" }) List<String> customerHosts){

}
