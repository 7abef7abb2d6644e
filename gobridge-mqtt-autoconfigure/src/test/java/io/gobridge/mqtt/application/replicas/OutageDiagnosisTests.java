package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

/** What the leader tells an operator while its database or its broker is away. */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class OutageDiagnosisTests {

	private static final int MESSAGES = 600;

	private MosquittoBroker broker;

	private Replica leader;

	private MqttSessionParts parts;

	@BeforeEach
	void lead(@TempDir Path directory) {
		this.broker = MosquittoBroker.run();
		// A full window is otherwise reported only after a minute.
		this.leader = new Replica(this.broker.url(), new DatabaseLink(DatabaseKind.H2.create()), directory,
				new CopyOnWriteArrayList<>(), "route.stuck-after=4s")
			.awaitLeading();
		this.parts = this.leader.context.getBean(SessionEngines.class).parts().get(0);
	}

	@AfterEach
	void close() {
		this.leader.close();
		this.broker.close();
	}

	@Test
	void aDatabaseOutageIsOneProblemAndAStopInItWarnsOfWhatItLeavesToTheBroker(CapturedOutput log) {
		sendWithoutDatabase();
		// It comes five seconds after the last message, so later than the other reports.
		await().until(() -> this.parts.router().watch().brokerQueue().warning() != null);
		assertThat(this.leader.health().getDetails().get("reasons")).asInstanceOf(LIST)
			.singleElement(STRING)
			.contains("cannot renew its lease", "1 % used (600 of 60000)", "#lease-lapsed");
		assertThat(this.leader.problems()).containsExactly(Reason.LEASE_LAPSED);
		assertThat(log).doesNotContain("#stuck-handler", "may be full");

		this.leader.close();
		assertThat(log.getAll().lines().filter((line) -> line.contains("stops with"))).singleElement(STRING)
			.contains("WARN", "600 unacknowledged messages", "only as many as its queue holds");
	}

	@Test
	void aBrokerOutageIsNotAlsoAProblemOfTheConnectionForPublishing() {
		this.broker.stop();
		await().until(() -> this.leader.session.state() == SessionState.RECONNECTING
				&& this.leader.problems().equals(List.of(Reason.PUBLISH_CONNECTION)));
		assertThat(this.leader.health().getDetails()).containsKey("lastError").doesNotContainKey("reasons");
	}

	private void sendWithoutDatabase() {
		this.leader.link.cut(true);
		await().until(() -> this.leader.problems().contains(Reason.LEASE_LAPSED));
		try (TestClient device = TestClient.connect(this.broker.port())) {
			for (int i = 0; i < MESSAGES; i++) {
				device.publish("readings/1", 1, Integer.toString(i));
			}
		}
		await().until(() -> this.parts.router().snapshot().unsettled() == MESSAGES);
	}

}
