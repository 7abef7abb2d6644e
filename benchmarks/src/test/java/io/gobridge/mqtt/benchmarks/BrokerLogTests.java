package io.gobridge.mqtt.benchmarks;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link BrokerLog}.
 */
class BrokerLogTests {

	@Test
	void aGapRunsFromTheEndOfAConnectionToTheNextOfTheSameClient() {
		BrokerLog log = new BrokerLog();
		log.accept("1: New client connected from 127.0.0.1:5000 as readings (p5, c0, k60).", 10);
		log.accept("1: Client readings disconnected.", 100);
		log.accept("1: New client connected from 127.0.0.1:5001 as member-2 (p5, c0, k60).", 120);
		log.accept("1: New connection from 127.0.0.1:5002 on port 1883.", 130);
		log.accept("1: New client connected from 127.0.0.1:5002 as readings (p5, c0, k60).", 170);
		log.accept("1: Client readings already connected, closing old connection.", 200);
		log.accept("1: New client connected from 127.0.0.1:5003 as readings (p5, c0, k60).", 201);
		assertThat(log.gaps()).containsExactly(70L, 1L);
	}

}
