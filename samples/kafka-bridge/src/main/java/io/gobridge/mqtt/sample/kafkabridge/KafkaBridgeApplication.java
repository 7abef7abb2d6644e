package io.gobridge.mqtt.sample.kafkabridge;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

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

}
