package io.gobridge.mqtt.chaos.replicated;

import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.DurablePublish;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.topology.MqttTopologyManager;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.tomcat.autoconfigure.actuate.web.server.TomcatReactiveManagementContextAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/**
 * The application that each replica runs in a chaos round. Each handler call and each
 * simulated user request inserts a row and durably publishes a unique token, in one
 * transaction. The {@link Callers} also make ordinary publishes. Events go to standard
 * output as they happen, since a killed process cannot be queried afterwards.
 */
@EnableAutoConfiguration(exclude = { TomcatReactiveWebServerAutoConfiguration.class,
		TomcatReactiveManagementContextAutoConfiguration.class })
class MeterApplication implements ChildApplication.Answers {

	private Callers callers;

	private Thread requests;

	static TestApplication describe(Setup setup) {
		List<Class<?>> routes = setup.handler().equals("batch") ? List.of(Batches.class, SecondBatches.class)
				: List.of(Singles.class, SecondSingles.class);
		List<Class<?>> sources = setup.provided() ? List.of(EditedRoutes.class) : routes.subList(0, setup.sessions());
		return TestApplication.of(MeterApplication.class, Work.class, Watch.class)
			.sources(sources.toArray(Class<?>[]::new))
			.web(WebApplicationType.SERVLET)
			.properties("setup=" + setup, "spring.application.name=" + Setup.APPLICATION,
					"management.endpoints.web.exposure.include=health,mqtt,mqttdeadletters",
					"management.endpoint.health.show-details=always",
					"management.endpoint.mqttdeadletters.show-values=always");
	}

	@EventListener
	void startCallers(ApplicationReadyEvent event) {
		ChildApplication.tell("port " + new RunningApplication(event.getApplicationContext()).port());
		this.callers = new Callers(event.getApplicationContext());
		this.requests = daemon(this.callers::publishDurably);
		daemon(this.callers::publishOrdinarily);
	}

	@Override
	public Object answer(RunningApplication application, String order) {
		String[] words = order.split(" ");
		switch (words[0]) {
			case "mend" -> application.bean(Work.class).mend(Integer.parseInt(words[1]));
			case "edit" -> daemon(application.bean(EditedRoutes.class)::editRoutes);
			case "guest" -> daemon(application.bean(EditedRoutes.class)::editGuest);
			default -> {
				this.callers.setPace(order);
				LockSupport.unpark(this.requests);
			}
		}
		return null;
	}

	private static Thread daemon(Runnable task) {
		Thread thread = new Thread(task);
		thread.setDaemon(true);
		thread.start();
		return thread;
	}

	/**
	 * Reports on standard output the replica's name, its readiness, each start of the
	 * {@link Guest} session, and the loss counters.
	 */
	static final class Watch implements ApplicationListener<ApplicationEvent> {

		private final Set<String> told = ConcurrentHashMap.newKeySet();

		/**
		 * Maps each session's loss counters to the session's name. The counters of a
		 * removed guest session are kept.
		 */
		private final Map<Losses, String> losses = new IdentityHashMap<>();

		private ManagedSession guest;

		@Override
		public void onApplicationEvent(ApplicationEvent event) {
			if (event instanceof AvailabilityChangeEvent<?> change
					&& change.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
				tell("ready");
			}
			if (event instanceof ContextRefreshedEvent refreshed) {
				SessionEngines sessions = refreshed.getApplicationContext().getBean(SessionEngines.class);
				tell("name " + sessions.parts().get(0).replica().name());
				SpringApplication.getShutdownHandlers().add(() -> look(sessions));
				daemon(() -> {
					while (true) {
						look(sessions);
						LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
					}
				});
			}
		}

		private synchronized void look(SessionEngines sessions) {
			for (MqttSessionParts parts : sessions.parts()) {
				ManagedSession session = parts.session();
				this.losses.put(parts.losses(), session.name());
				if (session.name().equals(Guest.NAME) && session != this.guest) {
					this.guest = session;
					ChildApplication.tell("guest " + session.settings().keepAlive().toSeconds());
				}
			}
			Map<String, Long> counts = new HashMap<>();
			this.losses.forEach((ofSession, name) -> ofSession.all()
				.forEach((tally) -> counts.merge(name + " " + tally.kind(), tally.count(), Long::sum)));
			counts.forEach((subject, count) -> tell("loss " + subject + " " + count));
		}

		private void tell(String line) {
			if (this.told.add(line)) {
				ChildApplication.tell(line);
			}
		}

	}

	static class Work {

		private final AtomicInteger tokens = new AtomicInteger();

		/** The bad messages that the handler no longer rejects. */
		private final Set<Integer> mended = ConcurrentHashMap.newKeySet();

		private final JdbcTemplate jdbc;

		private final BeanFactory beans;

		private final String process;

		private final Setup setup;

		Work(JdbcTemplate jdbc, BeanFactory beans, Environment environment) {
			this.jdbc = jdbc;
			this.beans = beans;
			this.process = environment.getRequiredProperty("member");
			this.setup = Setup.parse(environment.getRequiredProperty("setup"));
		}

		void mend(int number) {
			this.mended.add(number);
		}

		void handle(String session, int revision, List<Integer> numbers, List<MqttDelivery> deliveries) {
			for (int i = 0; i < numbers.size(); i++) {
				handle(session, revision, numbers.get(i), deliveries.get(i));
			}
		}

		void handle(String session, int revision, int number, MqttDelivery delivery) {
			// The engine of a release may have no replays.
			long replay = (this.setup.retention() > 0) ? StoredDelivery.of(delivery).replay() : 0;
			// A replay must leave out waiting dead letters. If it does not, a row shows
			// that.
			boolean bad = this.setup.isBad(number);
			if (bad && replay == 0 && !this.mended.contains(number)) {
				throw new IllegalArgumentException("A bad reading");
			}
			// A redriven dead letter has a negative number. It gets its own topic, since
			// it is not ordered with its device's other messages.
			int stored = bad ? -number : number;
			store(session, revision, stored, (stored < 0) ? "out/redrive" + stored : "out/" + Setup.device(number),
					delivery.receivedAt().toEpochMilli(), replay);
		}

		DurablePublish request() {
			DurablePublish publish = store("default", 0, 0, "out/" + this.process, 0, 0);
			publish.stored().whenComplete((none, failure) -> {
				if (failure != null) {
					ChildApplication.tell("unstored");
				}
			});
			return publish;
		}

		private DurablePublish store(String session, int revision, int number, String topic, long receivedAt,
				long replay) {
			String token = this.process + "-" + this.tokens.incrementAndGet();
			this.jdbc.update(
					"insert into reading (number, topic, token, process, called_at, route, revision, received_at, replay) "
							+ "values (?, ?, ?, ?, ?, ?, ?, ?, ?)",
					number, topic, token, this.process, System.currentTimeMillis(), session, revision, receivedAt,
					replay);
			MqttOperations template = session.equals(Guest.NAME)
					? this.beans.getBean(MqttTopologyManager.class).template(session)
					: this.beans.getBean(SessionEngines.class).get(session).template();
			DurablePublish publish = template.publishDurably(topic, token);
			publish.published().thenRun(() -> ChildApplication.tell("published " + token));
			return publish;
		}

	}

	static class Singles {

		@Autowired
		Work work;

		@MqttRoute(id = "default", topic = "in/default/+")
		@Transactional
		void store(int number, MqttDelivery delivery) {
			this.work.handle("default", 0, number, delivery);
		}

	}

	static class SecondSingles {

		@Autowired
		Work work;

		@MqttRoute(id = "second", topic = "in/second/+", session = "second")
		@Transactional
		void store(int number, MqttDelivery delivery) {
			this.work.handle("second", 0, number, delivery);
		}

	}

	static class Batches {

		@Autowired
		Work work;

		@MqttRoute(id = "default", topic = "in/default/+", batchSize = "" + Setup.BATCH_SIZE, batchTimeout = "50ms")
		@Transactional
		void store(List<Integer> numbers, List<MqttDelivery> deliveries) {
			this.work.handle("default", 0, numbers, deliveries);
		}

	}

	static class SecondBatches {

		@Autowired
		Work work;

		@MqttRoute(id = "second", topic = "in/second/+", session = "second", batchSize = "" + Setup.BATCH_SIZE,
				batchTimeout = "50ms")
		@Transactional
		void store(List<Integer> numbers, List<MqttDelivery> deliveries) {
			this.work.handle("second", 0, numbers, deliveries);
		}

	}

}
