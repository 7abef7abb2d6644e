package io.gobridge.mqtt.test;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.annotation.DirtiesContext.ClassMode;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Test methods that need a broker of their own.
 */
@SpringBootTest(classes = WholeApplicationTests.Application.class, properties = "spring.application.name=dirty")
@EmbeddedMqttBroker
@DirtiesContext(classMode = ClassMode.AFTER_EACH_TEST_METHOD)
@Tag("slow")
class DirtiesContextTests {

	private static final List<MqttTestBroker> earlier = new ArrayList<>();

	@RepeatedTest(2)
	void eachMethodHasABrokerAndASessionOfItsOwn(@Autowired MqttTestBroker broker, @Autowired ManagedSession session) {
		assertThat(earlier).doesNotContain(broker).noneMatch(MqttTestBroker::isRunning);
		earlier.add(broker);
		broker.awaitSubscriber("in/1");
		assertThat(session.snapshot().connAck()).isNotNull()
			.satisfies((ack) -> assertThat(ack.sessionPresent()).isFalse());
	}

}
