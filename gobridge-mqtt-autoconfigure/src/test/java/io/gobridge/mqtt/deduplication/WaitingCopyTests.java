package io.gobridge.mqtt.deduplication;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A de-duplication key that expires while a message waits for its handler is kept until
 * that message is handled, because the message may be a duplicate.
 */
@Tag("slow")
class WaitingCopyTests {

	@AutoClose
	private final ScriptedBroker broker = ScriptedBroker.run().autoRespond();

	private final DataSource database = DatabaseKind.H2.createEmpty();

	private final JdbcTemplate jdbc = new JdbcTemplate(this.database);

	private final AtomicInteger handled = new AtomicInteger();

	@TempDir
	Path directory;

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aCopyForAPausedRouteIsADuplicate(boolean inbox) {
		application(inbox).run((context) -> {
			pauseWithACopy(context, inbox);
			expireKeys();
			this.jdbc.update("insert into GOBRIDGE_MESSAGE_KEY values (?, ?, 1, 1)", new byte[32], new byte[32]);
			assertThat(keysAfterDeletion(context)).as("all but the key that expired before").isOne();

			context.getBean(MqttRouteRegistry.class).resume("readings").join();
			await().pollInSameThread().until(() -> keysAfterDeletion(context) == 0);
			assertThat(this.handled).hasValue(1);
		});
	}

	@Test
	void aBacklogCountsBeforeItsInboxIsOpenAndWithoutItsRoute() {
		application(true).run((context) -> pauseWithACopy(context, true));
		expireKeys();

		application(true).withPropertyValues("gobridge.mqtt.auto-startup=false").run((context) -> {
			new KeyedRoutes(context).register(KeyedRoutes.route("other").topic("b").handler((delivery) -> {
			}));
			context.getBean(MqttRouteRegistry.class).pause("other");
			assertThat(keysAfterDeletion(context)).isOne();

			context.getBean(MqttSession.class).start().join();
			assertThat(keysAfterDeletion(context)).isOne();
		});
	}

	@Test
	void aStoredRetryCountsAlsoAfterARestart() {
		ApplicationContextRunner application = application(false).withPropertyValues(
				"gobridge.mqtt.route.retry.max-retries=0", "gobridge.mqtt.route.retry-later.initial-interval=1h",
				"gobridge.mqtt.route.retry-later.max-interval=1h");
		application.run((context) -> {
			KeyedRoutes routes = new KeyedRoutes(context);
			routes.register(KeyedRoutes.route("readings").onFailure(OnFailure.RETRY_LATER).handler((delivery) -> {
				if (this.handled.incrementAndGet() > 1) {
					throw new IllegalStateException("Not now");
				}
			}));
			awaitActive(context);
			routes.handle("readings", "{\"id\":2}");
			send(1);
			awaitAcknowledged(1);
			expireKeys();
			assertThat(keysAfterDeletion(context)).isOne();
		});
		application.withPropertyValues("gobridge.mqtt.auto-startup=false").run((context) -> {
			new KeyedRoutes(context).registerRaw("readings");
			assertThat(keysAfterDeletion(context)).isOne();
		});
	}

	private ApplicationContextRunner application(boolean inbox) {
		return KeyedRoutes.application(this.database)
			.withPropertyValues("gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.auto-startup=true",
					"gobridge.mqtt.client-id=meters", "gobridge.mqtt.inbox.enabled=" + inbox,
					"gobridge.mqtt.store.path=" + this.directory);
	}

	private void pauseWithACopy(ApplicationContext context, boolean inbox) {
		new KeyedRoutes(context)
			.register(KeyedRoutes.route("readings").handler((delivery) -> this.handled.incrementAndGet()));
		awaitActive(context);
		send(1);
		await().until(() -> KeyedRoutes.keys(this.database) == 1);
		context.getBean(MqttRouteRegistry.class).pause("readings").join();
		awaitAcknowledged(1);
		send(2);
		if (inbox) {
			awaitAcknowledged(2);
		}
		else {
			await().until(() -> context.getBean(SessionEngines.class).get("default").router().watch().oldest() != null);
		}
	}

	/**
	 * Makes all keys expire now, which is later than the arrival of every message so far.
	 */
	private void expireKeys() {
		long expiry = System.currentTimeMillis() + 1;
		this.jdbc.update("update GOBRIDGE_MESSAGE_KEY set EXPIRES_AT = ?", expiry);
		await().until(() -> System.currentTimeMillis() > expiry + 1);
	}

	/**
	 * Deletes the expired keys, and returns how many keys are left. Deletes twice,
	 * because a clean-up also spares keys for the messages that were waiting at the
	 * previous clean-up.
	 */
	private int keysAfterDeletion(ApplicationContext context) {
		context.getBean(JdbcDeduplication.class).deleteExpired();
		context.getBean(JdbcDeduplication.class).deleteExpired();
		return KeyedRoutes.keys(this.database);
	}

	private void send(int packet) {
		connection().send(Packets.publish("a").qos(1, packet).payload("{\"id\":1}").build());
	}

	private void awaitAcknowledged(int count) {
		await().until(() -> connection().packets(PacketType.PUBACK).size() == count);
	}

	private ScriptedConnection connection() {
		return this.broker.connections().get(this.broker.connections().size() - 1);
	}

}
