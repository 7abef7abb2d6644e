package io.gobridge.mqtt.sample.kafkabridge.demo;

import java.lang.reflect.Proxy;
import java.util.List;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.boot.kafka.autoconfigure.KafkaConnectionDetails;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.util.ClassUtils;

/**
 * Kafka inside the application: one node in KRaft mode, on a free port of the loopback
 * interface, whose temporary folder is removed at the end. It has started before the
 * connection details exist, hence before a producer is made.
 */
@Configuration(proxyBeanMethods = false)
@Profile("demo")
class EmbeddedKafkaConfiguration {

	private static final Log logger = LogFactory.getLog(EmbeddedKafkaConfiguration.class);

	@Bean
	EmbeddedKafkaKraftBroker embeddedKafka() throws ReflectiveOperationException {
		EmbeddedKafkaKraftBroker kafka = new EmbeddedKafkaKraftBroker(1, 1);
		// Else Kafka's files would be deleted when the virtual machine begins to end,
		// while the context still has to stop what uses Kafka.
		// The bean deletes them.
		Class<?> exit = exitClass();
		Class<?> adder = Class.forName(exit.getName() + "$ShutdownHookAdder");
		Object none = Proxy.newProxyInstance(adder.getClassLoader(), new Class<?>[] { adder },
				(proxy, method, arguments) -> null);
		exit.getMethod("setShutdownHookAdder", adder).invoke(null, none);
		try {
			kafka.afterPropertiesSet();
		}
		finally {
			exit.getMethod("resetShutdownHookAdder").invoke(null);
		}
		return kafka;
	}

	/**
	 * By name, because the Kafka of Spring Boot 4.2 has it in another package.
	 */
	private static Class<?> exitClass() throws ClassNotFoundException {
		String moved = "org.apache.kafka.common.utils.internals.Exit";
		return Class.forName(ClassUtils.isPresent(moved, null) ? moved : "org.apache.kafka.common.utils.Exit");
	}

	@Bean
	KafkaConnectionDetails embeddedKafkaConnectionDetails(EmbeddedKafkaKraftBroker embeddedKafka) {
		List<String> servers = List.of(embeddedKafka.getBrokersAsString().split(","));
		logger.info("Embedded Kafka on " + String.join(", ", servers));
		return () -> servers;
	}

}
