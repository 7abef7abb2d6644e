package io.gobridge.mqtt.sample.kafkabridge;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;

/**
 * One application, whose profile chooses its part: {@code bridge}, {@code replicated} for
 * a bridge without a disk, or {@code worker}. The default, {@code demo}, is a bridge that
 * also starts all servers, three workers and a simulator.
 */
@SpringBootApplication
public class KafkaBridgeApplication {

	public static void main(String[] args) {
		SpringApplication.run(KafkaBridgeApplication.class, args);
	}

	/** A mistyped profile would otherwise start an application that does nothing. */
	@Bean
	static BeanFactoryPostProcessor requireProfile(Environment environment) {
		return (beans) -> Assert.state(environment.matchesProfiles("bridge | worker"),
				"Set spring.profiles.active to bridge, replicated, worker or demo");
	}

}
