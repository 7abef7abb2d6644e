package io.gobridge.mqtt.application.retirement;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.autoconfigure.MqttEndpointAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.stores.JdbcStores;
import io.gobridge.mqtt.broker.KeptSession;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.retire.Claim;
import io.gobridge.mqtt.retire.FastClock;
import io.gobridge.mqtt.retire.RetirementState;
import io.gobridge.mqtt.retire.RetirementStatus;
import io.gobridge.mqtt.retire.Retirements;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * What is sent to the broker to end a session, and what can keep it from ending.
 */
@Timeout(120)
@Tag("slow")
class RetirementTests {

	private static final Duration PATIENCE = Duration.ofSeconds(30);

	private static final Property EXPIRY = Property.SESSION_EXPIRY_INTERVAL;

	/** What changes the session at the broker. */
	private static final Predicate<String> TOUCHES = (packet) -> packet.contains("SUBSCRIBE")
			|| packet.equals("DISCONNECT, expiry 0") || packet.contains("clean");

	private static final int FAST = 10;

	/** For the stretches in which something has to happen before a window ends. */
	private static final int REAL_TIME = 1;

	private final FastClock clock = new FastClock(FAST);

	private final ScriptedBroker broker = ScriptedBroker.run();

	/** Of the session that stays. */
	private final ScriptedBroker other = ScriptedBroker.run().autoRespond();

	@TempDir
	Path folder;

	@AfterEach
	void stop() {
		this.broker.close();
		this.other.close();
	}

	/** An older version that has subscribed to something and is gone. */
	private void leftBehind() {
		this.broker.autoRespond();
		TestEngine.version(this.broker.url(), "old", this.folder).routes(TestEngine.route("old/#", (delivery) -> {
		})).build().active().close();
	}

	private ApplicationContextRunner application(String... properties) {
		return TestApplication.runner(SslAutoConfiguration.class)
			.withBean(FastClock.class, () -> this.clock)
			.withPropertyValues("gobridge.mqtt.client-id=new", "gobridge.mqtt.url=" + this.other.url(),
					"gobridge.mqtt.store.path=" + this.folder, "gobridge.mqtt.router.unmatched-grace=300ms",
					"gobridge.mqtt.retired[0].client-id=old", "gobridge.mqtt.retired[0].url=" + this.broker.url())
			.withPropertyValues(properties);
	}

	private void run(Consumer<Retirements> test, String... properties) {
		application(properties).run((context) -> {
			assertThat(context).hasNotFailed();
			test.accept(context.getBean(Retirements.class));
		});
	}

	private static RetirementStatus reached(Retirements retirements, RetirementState state) {
		return await("state " + state).atMost(PATIENCE)
			.until(() -> retirements.statuses().get(0), (status) -> status.state() == state);
	}

	/** What was sent on the connections after the first ones, a line for each. */
	private List<List<String>> sent(int first) {
		return this.broker.connections()
			.stream()
			.skip(first)
			.map((connection) -> connection.packets().stream().map(RetirementTests::described).toList())
			.toList();
	}

	private static String described(ReceivedPacket packet) {
		return switch (packet.type()) {
			case CONNECT -> "CONNECT" + (packet.connect().cleanStart() ? " clean" : "")
					+ expiry(packet.connect().properties().number(EXPIRY));
			case UNSUBSCRIBE -> "UNSUBSCRIBE " + packet.unsubscribe().filters();
			case DISCONNECT -> "DISCONNECT" + expiry(packet.disconnect().properties().number(EXPIRY));
			default -> packet.type().name();
		};
	}

	private static String expiry(Optional<Long> seconds) {
		return seconds.map((value) -> ", expiry " + value).orElse("");
	}

	@Test
	void whatComesUntilTheEndIsKept() {
		leftBehind();
		int before = this.broker.connections().size();
		KeptSession session = new KeptSession() {

			@Override
			protected byte[] unsubscribed(ReceivedPacket.Unsubscribe packet) {
				if (connections() != 2) {
					return super.unsubscribed(packet);
				}
				RetirementTests.this.clock.setSpeed(REAL_TIME);
				return together(arrive(1, 1), super.unsubscribed(packet), arrive(2, 2));
			}

			@Override
			protected byte[] connected() {
				RetirementTests.this.clock.setSpeed((connections() == 4) ? REAL_TIME : FAST);
				if (connections() == 4) {
					arrive(1, 3);
				}
				return super.connected();
			}

			@Override
			protected void ended() {
				assertThat(waiting()).isZero();
				super.ended();
			}

		};
		this.broker.respondWith(session);
		application().run((context) -> {
			reached(context.getBean(Retirements.class), RetirementState.ENDED);
			assertThat(session.waiting()).isZero();
			assertThat(topics(context.getBean(MqttDeadLetters.class))).contains("old/1", "old/2", "old/3");
			List<List<String>> sent = sent(before);
			assertThat(sent.get(0)).containsExactly("CONNECT, expiry 2073600", "DISCONNECT");
			assertThat(sent.get(1)).startsWith("CONNECT, expiry 2073600", "UNSUBSCRIBE [#, old/#]")
				.contains("PUBACK")
				.endsWith("DISCONNECT");
			assertThat(sent.subList(1, 3)).as("the message behind the UNSUBACK races with the reconnect")
				.anyMatch((connection) -> connection.contains("PUBREC"));
			assertThat(sent.get(3)).as("the last look finds one more")
				.containsExactly("CONNECT, expiry 2073600", "DISCONNECT");
			assertThat(sent.get(sent.size() - 2)).containsExactly("CONNECT, expiry 2073600", "DISCONNECT, expiry 0");
			assertThat(sent.get(sent.size() - 1)).containsExactly("CONNECT, expiry 2073600", "DISCONNECT, expiry 0");
		});
	}

	/** No wildcard at the beginning matches such a topic. */
	@Test
	void whatNobodyKnowsOfIsKeptOnAnyTopic() {
		KeptSession session = new KeptSession();
		session.arrive("$aws/things/1", 1, 1);
		this.broker.respondWith(session);
		application("gobridge.mqtt.retired[0].filters=old/#").run((context) -> {
			reached(context.getBean(Retirements.class), RetirementState.ENDED);
			assertThat(topics(context.getBean(MqttDeadLetters.class))).containsExactly("$aws/things/1");
		});
	}

	/** An application moves to another broker and keeps its client identifier. */
	@Test
	void theSameClientIdentifierMayBeInUseHere() {
		// This machine by a name that does not say so.
		String url = "mqtt://0.0.0.0:" + this.broker.port();
		this.broker.respondWith(new KeptSession());
		application("gobridge.mqtt.retired[0].client-id=new", "gobridge.mqtt.retired[0].url=" + url,
				"gobridge.mqtt.retired[0].filters=a/#", "management.endpoints.web.exposure.include=mqtt")
			.withConfiguration(AutoConfigurations.of(MqttEndpointAutoConfiguration.class))
			.run((context) -> {
				MqttEndpoint endpoint = context.getBean(MqttEndpoint.class);
				assertThat(endpoint.confirm("default", "purge", "new", "mqtt://elsewhere", null, null).getStatus())
					.isEqualTo(400);
				assertThat(endpoint.confirm("default", "purge", "new", url, null, null).getStatus()).isEqualTo(202);
				reached(context.getBean(Retirements.class), RetirementState.ENDED);
				assertThat(context.getBean(MqttSession.class).state()).isEqualTo(SessionState.ACTIVE);
				assertThat(this.other.connections()).hasSize(1);
			});
	}

	/** The old broker may be switched off next. */
	@Test
	void deadLettersGoToTheTopicWhereTheyAreExpected() {
		KeptSession session = new KeptSession();
		session.arrive(1, 1);
		this.broker.respondWith(session);
		this.other.respondWith(Responder.standard().or(Responder.acknowledging()));
		run((retirements) -> {
			reached(retirements, RetirementState.ENDED);
			assertThat(this.other.connections().get(0).packets(PacketType.PUBLISH)).singleElement()
				.satisfies((packet) -> assertThat(packet.publish().topic()).isEqualTo("dead-letter/new"));
			assertThat(session.waiting()).isZero();
		}, "gobridge.mqtt.retired[0].filters=old/#", "gobridge.mqtt.dead-letter.store=topic");
	}

	/** It ends with the session. */
	@Test
	void aFilterThatIsNotUnsubscribedDoesNotKeepTheSession() {
		leftBehind();
		KeptSession session = new KeptSession() {

			@Override
			protected byte[] unsubscribed(ReceivedPacket.Unsubscribe packet) {
				return together(arrive(1, 1), Packets.unsuback(packet.packetId(),
						packet.filters().stream().mapToInt((filter) -> 0x87).toArray()));
			}

			@Override
			protected void ended() {
				assertThat(waiting()).isZero();
				super.ended();
			}

		};
		this.broker.respondWith(session);
		application().run((context) -> {
			reached(context.getBean(Retirements.class), RetirementState.ENDED);
			assertThat(session.waiting()).isZero();
			assertThat(topics(context.getBean(MqttDeadLetters.class))).contains("old/1");
		});
	}

	/** They would take the session away from each other. */
	@Test
	void instancesThatShareADatabaseTakeTurns() {
		DataSource database = TestDatabase.h2();
		Runnable nothing = () -> {
		};
		try (JdbcStores one = new JdbcStores(database, nothing, database, nothing, "", SessionClock.SYSTEM);
				JdbcStores another = new JdbcStores(database, nothing, database, nothing, "", SessionClock.SYSTEM)) {
			Supplier<Claim> other = another.claims("retired/old");
			try (Claim first = one.claims("retired/old").get(); Claim second = other.get()) {
				assertThat(first.isHeld()).isTrue();
				assertThat(second.isHeld()).isFalse();
			}
			await().atMost(PATIENCE).until(() -> {
				try (Claim next = other.get()) {
					return next.isHeld();
				}
			});
		}
	}

	/** There is no expiry there: only a clean session ends an old one, and itself. */
	@Test
	void mqtt311TakesACleanSessionInsteadOfAnExpiry() {
		KeptSession session = new KeptSession();
		session.arrive(1, 1);
		Responder older = (packet) -> (packet.type() == PacketType.CONNECT && packet.connect().version() == 5)
				? Optional.of(new byte[] { 0x20, 2, 0, 1 }) : session.answer(packet);
		this.broker.respondWith(older);
		application("gobridge.mqtt.retired[0].filters=old/#").run((context) -> {
			reached(context.getBean(Retirements.class), RetirementState.ENDED);
			assertThat(topics(context.getBean(MqttDeadLetters.class))).containsExactly("old/1");
			List<List<String>> sent = sent(0);
			assertThat(sent.get(0)).as("it is not known what the broker speaks")
				.containsExactly("CONNECT, expiry 2073600");
			assertThat(sent.subList(sent.size() - 4, sent.size())).containsExactly(List.of("CONNECT", "DISCONNECT"),
					List.of("CONNECT clean", "DISCONNECT"), List.of("CONNECT", "DISCONNECT"),
					List.of("CONNECT clean", "DISCONNECT"));
			assertThat(session.waiting()).isZero();
		});
	}

	private static List<String> topics(MqttDeadLetters letters) {
		return letters.list(DeadLetterFilter.ALL, null, 100).stream().map((letter) -> letter.topic()).toList();
	}

	@Test
	void whoeverUsesItKeepsIt() {
		leftBehind();
		int before = this.broker.connections().size();
		KeptSession session = new KeptSession() {

			@Override
			protected byte[] connected() {
				RetirementTests.this.clock.setSpeed((connections() == 2) ? REAL_TIME : FAST);
				return (connections() == 2) ? together(super.connected(), Packets.disconnect(0x8E).build())
						: super.connected();
			}

		};
		this.broker.respondWith(session);
		run((retirements) -> {
			RetirementStatus status = reached(retirements, RetirementState.IN_USE);
			assertThat(status.problem()).contains("another client uses it",
					"{\"confirm\": \"old\", \"broker\": \"" + this.broker.url() + "\"}", "mqtt/default/purge");
		});
		assertThat(sent(before)).hasSize(2).allSatisfy((packets) -> assertThat(packets).noneMatch(TOUCHES));
		this.clock.setSpeed(FAST);
		run((retirements) -> {
			reached(retirements, RetirementState.IN_USE);
			assertThat(sent(before)).as("asked no more").hasSize(2);
			assertThat(retirements.request("default", "old", this.broker.url())).isTrue();
			reached(retirements, RetirementState.ENDED);
		});
	}

	@Test
	void whoeverBeginsANewSessionAtThatMomentKeepsIt() {
		leftBehind();
		AtomicInteger ended = new AtomicInteger();
		this.broker.respondWith(new KeptSession() {

			@Override
			protected void ended() {
				// Another client connects at once.
				ended.incrementAndGet();
				RetirementTests.this.clock.setSpeed(REAL_TIME);
			}

			@Override
			protected byte[] connected() {
				return (ended.get() > 0) ? together(super.connected(), Packets.disconnect(0x8E).build())
						: super.connected();
			}

		});
		run((retirements) -> reached(retirements, RetirementState.IN_USE));
		assertThat(ended).hasValue(1);
	}

	/** What it has subscribed is as unknown as before. */
	@Test
	void anUnknownSessionThatCouldNotBeEndedStaysUnknown() {
		this.clock.setSpeed(REAL_TIME);
		this.broker.respondWith(new KeptSession());
		run((retirements) -> {
			assertThat(retirements.request("default", "old", this.broker.url())).isTrue();
			reached(retirements, RetirementState.EMPTYING);
			await().atMost(PATIENCE).until(() -> this.broker.connections().size() == 2);
		}, "gobridge.mqtt.router.unmatched-grace=1m");
		try (TestEngine next = TestEngine.version(this.broker.url(), "old", this.folder).build().started()) {
			next.await(SessionState.MIGRATION_REQUIRED);
		}
	}

	@Test
	void itContinuesSoonAfterTheBrokerIsBack() {
		this.broker.respondWith(Responder.connack(Packets.connack().reasonCode(0x88).build()));
		run((retirements) -> {
			await().atMost(PATIENCE).until(() -> retirements.statuses().get(0).problem() != null);
			this.broker.autoRespond();
			// After other failures, the next attempt comes later than this waits.
			reached(retirements, RetirementState.ENDED);
		}, "gobridge.mqtt.retired[0].filters=old/#");
	}

	@Test
	void aSessionThatIsStartedAgainIsNotEnded() {
		this.clock.setSpeed(REAL_TIME);
		application("gobridge.mqtt.reconnect.initial-delay=20ms").run((context) -> {
			Retirements retirements = context.getBean(Retirements.class);
			ManagedSession session = (ManagedSession) context.getBean(MqttSession.class);
			await().atMost(PATIENCE).until(() -> session.state() == SessionState.ACTIVE);
			this.other.respondWith(Responder.connack(Packets.connack().reasonCode(0x87).build()));
			retirements.request(session, false).join();
			await().atMost(PATIENCE)
				.until(() -> retirements.statuses().size() == 2 && retirements.statuses().get(1).problem() != null);
			this.other.autoRespond();
			int before = this.other.connections().size();
			context.stop();
			context.start();
			await().atMost(PATIENCE).until(() -> session.state() == SessionState.ACTIVE);
			await().atMost(PATIENCE).until(() -> retirements.statuses().size() == 1);
			assertThat(this.other.connections()).hasSize(before + 1);
		});
	}

	@Test
	void withAutoTheBrokerSaysWhatItSpeaks() {
		AtomicBoolean kept = new AtomicBoolean(true);
		KeptSession session = new KeptSession() {

			@Override
			protected byte[] connected() {
				return (kept.get() ? Packets.connack().sessionPresent() : Packets.connack()).build();
			}

		};
		this.broker.respondWith((packet) -> {
			if (packet.type() == PacketType.CONNECT) {
				if (packet.connect().version() == 5) {
					return Optional.of(Packets.connack().reasonCode(0x84).build());
				}
				kept.compareAndSet(true, !packet.connect().cleanStart());
			}
			return session.answer(packet);
		});
		run((retirements) -> reached(retirements, RetirementState.ENDED), "gobridge.mqtt.session.protocol=auto",
				"gobridge.mqtt.retired[0].filters=old/#");
		assertThat(kept).isFalse();
	}

	/** Some brokers only close the connection of the client that has lost its session. */
	@Test
	void aConnectionThatIsCutAgainAndAgainIsATakeover() {
		this.clock.setSpeed(REAL_TIME);
		leftBehind();
		int before = this.broker.connections().size();
		this.broker.respondWith(new KeptSession());
		run((retirements) -> {
			for (int i = 0; i < 3; i++) {
				assertThat(retirements.request("default", "old", this.broker.url())).isTrue();
				int engine = before + 2 * i + 1;
				await().atMost(PATIENCE)
					.until(() -> this.broker.connections().size() > engine
							&& !this.broker.connections().get(engine).packets().isEmpty());
				this.broker.connections().get(engine).close();
				int attempt = i + 1;
				await().atMost(PATIENCE)
					.until(() -> retirements.statuses().get(0).problem() != null
							&& retirements.statuses().get(0).attempts() == attempt);
			}
			reached(retirements, RetirementState.IN_USE);
			assertThat(sent(before)).allSatisfy((packets) -> assertThat(packets).noneMatch(TOUCHES));
		});
	}

	/** Otherwise it would wait for the next attempt, which may be an hour away. */
	@Test
	void aRequestDuringAnAttemptThatFailsIsNotForgotten() {
		this.clock.setSpeed(REAL_TIME);
		leftBehind();
		int before = this.broker.connections().size();
		this.broker.respondWith(new KeptSession());
		run((retirements) -> {
			assertThat(retirements.request("default", "old", this.broker.url())).isTrue();
			reached(retirements, RetirementState.EMPTYING);
			await().atMost(PATIENCE).until(() -> this.broker.connections().size() == before + 2);
			assertThat(retirements.request("default", "old", this.broker.url())).isTrue();
			this.broker.connections().get(before + 1).close();
			this.clock.setSpeed(FAST);
			reached(retirements, RetirementState.ENDED);
		});
	}

	@Test
	void aFullStoreStopsIt() {
		leftBehind();
		int before = this.broker.connections().size();
		KeptSession session = new KeptSession();
		session.arrive(1, 1);
		session.arrive(1, 2);
		this.broker.respondWith(session);
		application("gobridge.mqtt.dead-letter.max-records=1").run((context) -> {
			this.clock.setSpeed(REAL_TIME);
			Retirements retirements = context.getBean(Retirements.class);
			MqttDeadLetters letters = context.getBean(MqttDeadLetters.class);
			await().atMost(PATIENCE)
				.until(() -> Objects.requireNonNullElse(retirements.statuses().get(0).problem(), "")
					.contains("dead-letter"));
			assertThat(retirements.statuses().get(0).state()).isEqualTo(RetirementState.EMPTYING);
			assertThat(session.waiting()).isOne();
			// As long as nothing was unsubscribed the broker would send it again.
			assertThat(sent(before)).allSatisfy((packets) -> assertThat(packets).noneMatch(TOUCHES));
			this.clock.setSpeed(FAST);
			letters.delete(letters.list(DeadLetterFilter.ALL, null, 1).get(0).id());
			reached(retirements, RetirementState.ENDED);
			assertThat(session.waiting()).isZero();
			assertThat(topics(letters)).containsExactly("old/2");
		});
	}

	@Test
	void aSessionInUseIsNotEndedByConfiguration() {
		refused("gobridge.mqtt.retired[0].client-id: is 'new'", "is in use: it is that of the session 'default'",
				"gobridge.mqtt.retired[0].client-id=new");
		refused("gobridge.mqtt.retired[1].client-id: is 'old'", "also in gobridge.mqtt.retired[0].client-id",
				"gobridge.mqtt.retired[1].client-id=old");
		refused("gobridge.mqtt.retired[0].client-id: is missing", "", "gobridge.mqtt.retired[0].client-id=");
		refused("gobridge.mqtt.retired[0].session: is 'other'", "there is no such session",
				"gobridge.mqtt.retired[0].session=other");
		refused("gobridge.mqtt.retired[0].filters[0]: is 'a/#/b'", "", "gobridge.mqtt.retired[0].filters=a/#/b");
		refused("gobridge.mqtt.retired[0].ssl.bundle: is 'none'", "there is no SSL bundle",
				"gobridge.mqtt.retired[0].ssl.bundle=none");
		refused("gobridge.mqtt.retired[0].discard-messages: is false", "gobridge.mqtt.dead-letter.store is none",
				"gobridge.mqtt.dead-letter.store=none");
		assertThat(this.broker.connections()).isEmpty();
	}

	private void refused(String key, String reason, String property) {
		application("gobridge.mqtt.auto-startup=false", property).run((context) -> assertThat(context).getFailure()
			.rootCause()
			.isInstanceOf(MqttConfigurationException.class)
			.hasMessageContaining(key)
			.hasMessageContaining(reason));
	}

	/** Those that were never there, or cannot be reached. */
	@Test
	void eachFailureIsExplained() {
		KeptSession immortal = new KeptSession() {

			@Override
			protected void ended() {
			}

		};
		try (ScriptedBroker absent = ScriptedBroker.run().autoRespond();
				ScriptedBroker refusing = ScriptedBroker.run()
					.respondWith(Responder.connack(Packets.connack().reasonCode(0x86).build()));
				ScriptedBroker silent = ScriptedBroker.silent()) {
			this.broker.respondWith(immortal);
			run((retirements) -> {
				await().atMost(PATIENCE)
					.until(() -> retirements.statuses().stream().allMatch(RetirementTests::isKnown));
				assertThat(retirements.statuses()).extracting(RetirementStatus::state)
					.containsExactly(RetirementState.WAITING, RetirementState.ENDED, RetirementState.WAITING,
							RetirementState.WAITING, RetirementState.UNDECIDED);
				assertThat(retirements.statuses()).extracting(RetirementStatus::problem)
					.satisfiesExactly((kept) -> assertThat(kept).contains("although it was told to end it"),
							(ended) -> assertThat(ended).isNull(),
							(refused) -> assertThat(refused).contains("0x86", "username, password",
									"gobridge.mqtt.retired[2]"),
							(unanswered) -> assertThat(unanswered).contains("No CONNACK came"),
							(unknown) -> assertThat(unknown).contains("gobridge.mqtt.retired[4].filters",
									"gobridge.mqtt.retired[4].discard-messages"));
			}, retired(this.broker, absent, refusing, silent, absent));
		}
	}

	private static boolean isKnown(RetirementStatus status) {
		return status.problem() != null || status.state() == RetirementState.ENDED;
	}

	/** Of the last one nothing is known. */
	private static String[] retired(ScriptedBroker... brokers) {
		List<String> properties = new ArrayList<>(List.of("gobridge.mqtt.session.connect-timeout=1s"));
		for (int i = 0; i < brokers.length; i++) {
			String key = "gobridge.mqtt.retired[" + i + "].";
			properties.add(key + "url=" + brokers[i].url());
			properties.add(key + "client-id=old-" + i);
			properties.add(key + "filters=" + ((i < brokers.length - 1) ? "a/#" : ""));
		}
		return properties.toArray(String[]::new);
	}

}
