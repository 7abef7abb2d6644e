package io.gobridge.mqtt.router.inbox;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntToLongFunction;

import com.sun.management.ThreadMXBean;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the inbox's work per route does not grow with the number of routes. All work
 * runs on the test's thread, and is measured in allocated bytes.
 */
@Tag("slow")
class ManyInboxRoutesTests extends InboxRouterFixture {

	private static final int FEW = 60;

	private static final int MANY = 480;

	/**
	 * The number of batches in which the routes reach the router, as a busy session also
	 * applies several registrations together.
	 */
	private static final int CHANGES = 4;

	private int routes;

	@Override
	public Path inbox() {
		return new PowerLossDisk(this.directory).directory().resolve("inbox-" + this.routes);
	}

	@Test
	void messagesThatTheBrokerKeptWaitForRunTimeRoutes() {
		assertLinear((routes) -> {
			deploy();
			receiveOneEach();
			return workOf(() -> registerAll("route-", routes));
		});
	}

	@Test
	@Tag("smoke")
	void runTimeRoutesReturnToTheirBacklogs() {
		assertLinear((routes) -> {
			leaveBacklogs(routes);
			return workOf(() -> {
				deploy();
				registerAll("route-", routes);
			});
		});
	}

	@Test
	void routesWithOneFilterReturnToTheirBacklogs() {
		assertLinear((routes) -> {
			deploy();
			each((number) -> this.registry.register(paused("route-" + number, "device/0").build()));
			applyRoutes();
			publish("device/0", "m");
			deploy();
			return workOf(() -> {
				for (int number = 0; number < routes / 2; number++) {
					this.registry.register(running("route-" + number, "device/0").build());
				}
				applyRoutes();
				settle();
				assertThat(this.handled).hasSize(routes / 2);
			});
		});
	}

	@Test
	void runTimeRoutesAreRenamed() {
		assertLinear((routes) -> {
			leaveBacklogs(routes);
			each((number) -> this.formerly.put("renamed-" + number, List.of("route-" + number)));
			return workOf(() -> {
				deploy();
				registerAll("renamed-", routes);
			});
		});
	}

	@Test
	void halfOfTheRoutesHaveStrandedBacklogs() {
		assertLinear((routes) -> {
			leaveBacklogs(routes);
			deploy();
			registerAll("route-", routes / 2);
			return workOf(() -> {
				pass(GRACE);
				assertThat(reported(Reason.INBOX_STRANDED)).isNotEmpty();
			});
		});
	}

	@Test
	void routesAreUnregisteredTogether() {
		assertLinear((routes) -> {
			deploy();
			receiveOneEach();
			registerAll("route-", routes);
			return workOf(() -> {
				each((number) -> this.registry.unregister("route-" + number));
				applyRoutes();
				settle();
			});
		});
	}

	@Test
	void messageIsStoredWithoutASweepForEachChangeBeforeIt() {
		this.routes = MANY;
		leaveBacklogs(MANY);
		deploy(running("live", "live"));
		long afterOne = workOfInboxAfter(1);
		long afterFifty = workOfInboxAfter(50);

		assertThat(this.handled).containsExactly("live:1", "live:50");
		assertThat(afterFifty).isLessThan(3 * afterOne);
	}

	private long workOfInboxAfter(int changes) {
		for (int i = 0; i < changes; i++) {
			applyRoutes();
		}
		return workOf(() -> publish("live", String.valueOf(changes)));
	}

	private void assertLinear(IntToLongFunction scenario) {
		// Warm up first, because loading classes allocates memory too.
		workPerRoute(CHANGES * 2, scenario);
		long few = workPerRoute(FEW, scenario);
		assertThat(workPerRoute(MANY, scenario)).isLessThan(3 * few / 2);
	}

	private long workPerRoute(int routes, IntToLongFunction scenario) {
		stop();
		this.routes = routes;
		this.handled.clear();
		return scenario.applyAsLong(routes) / routes;
	}

	private void leaveBacklogs(int routes) {
		deploy();
		each((number) -> this.registry.register(paused("route-" + number, "device/" + number).build()));
		applyRoutes();
		receiveOneEach();
		assertThat(this.router.inbox().routes()).hasSize(routes);
		stop();
	}

	private void receiveOneEach() {
		each((number) -> {
			receive("device/" + number, "m");
			if (number % WINDOW == WINDOW - 1) {
				work();
			}
		});
		work();
	}

	private void registerAll(String prefix, int routes) {
		for (int number = 0; number < routes; number++) {
			this.registry.register(running(prefix + number, "device/" + number).build());
			if ((number + 1) % (routes / CHANGES) == 0 || number + 1 == routes) {
				applyRoutes();
				settle();
			}
		}
		assertThat(this.handled).hasSize(routes).doesNotHaveDuplicates();
	}

	/**
	 * Treats the topics of all routes as subscribed, so that their messages are kept even
	 * before the routes are registered.
	 */
	@Override
	public void wanted(String... filters) {
		super.wanted(topics());
	}

	private String[] topics() {
		String[] topics = new String[this.routes];
		each((number) -> topics[number] = "device/" + number);
		return topics;
	}

	private void each(IntConsumer action) {
		for (int number = 0; number < this.routes; number++) {
			action.accept(number);
		}
	}

	private static long workOf(Runnable task) {
		ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
		long before = threads.getCurrentThreadAllocatedBytes();
		task.run();
		return threads.getCurrentThreadAllocatedBytes() - before;
	}

}
