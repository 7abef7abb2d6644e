package io.gobridge.mqtt.actuate;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionSet;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import io.gobridge.mqtt.topology.StatusShares;
import io.gobridge.mqtt.topology.TopologyReport;
import io.gobridge.mqtt.topology.TopologyStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;

/**
 * Holds the problems that belong to no session, such as the refusal of a provided
 * session. These problems are shown only if the application has an
 * {@code MqttTopologyProvider}. Such an application may have no session at all on which
 * to show them. Internal, thread-safe, and non-blocking.
 */
public final class ApplicationParts implements ApplicationListener<ApplicationReadyEvent> {

	private static final Logger logger = LoggerFactory.getLogger(MqttTopologyManager.class);

	private final SessionSet<MqttSessionParts> sessions;

	private final BooleanSupplier takeoverFailed;

	private final Degradations problems;

	private final TopologyReport topology;

	private final CompletableFuture<Void> shown = new CompletableFuture<>();

	/**
	 * Creates an instance that has no problems yet.
	 * @param standsBy whether this process is a standby that would replace a running
	 * process
	 * @param takeoverFailed whether this process could not take the store directory over
	 */
	public ApplicationParts(SessionSet<MqttSessionParts> sessions, BooleanSupplier standsBy,
			BooleanSupplier takeoverFailed, SessionClock clock) {
		this.sessions = sessions;
		this.takeoverFailed = takeoverFailed;
		this.problems = new Degradations(Degradations.APPLICATION, clock);
		this.topology = new TopologyReport(this.problems, clock);
		this.topology.standsByWhile(() -> standsBy.getAsBoolean()
				&& sessions.all().stream().allMatch((parts) -> parts.topology().unready() == null));
	}

	/**
	 * Returns the registry in which other components report application-wide problems.
	 */
	public Degradations degradations() {
		return this.problems;
	}

	/**
	 * Divides the status of the topology providers: each session gets the part that
	 * concerns it, and the remainder is reported as problems of the application.
	 */
	public void show(TopologyStatus status) {
		List<MqttSessionParts> all = this.sessions.all();
		StatusShares shares = new StatusShares(status, names(all, false), names(all, true));
		all.forEach((parts) -> parts.topology().show(shares.of(parts.name())));
		this.topology.show(shares.ofApplication());
		showTakeover(all.isEmpty() && this.takeoverFailed.getAsBoolean());
		this.shown.complete(null);
	}

	/**
	 * Reports or clears a failed takeover of the store directory. Only an application
	 * without sessions needs this problem, since each session reports the failure itself.
	 */
	private void showTakeover(boolean failed) {
		if (failed) {
			this.problems.begin(ProblemKind.TAKEOVER_FAILED, "",
					"this instance is not ready, since it could not take its store directory over",
					"Remove the cause that the log names, and restart the application.");
		}
		else {
			this.problems.end(ProblemKind.TAKEOVER_FAILED, "");
		}
	}

	private static Set<String> names(List<MqttSessionParts> sessions, boolean provided) {
		return sessions.stream()
			.filter((parts) -> parts.provided() == provided)
			.map(MqttSessionParts::name)
			.collect(Collectors.toSet());
	}

	/**
	 * Logs why the application is not ready although it has started. Logs nothing if a
	 * session already logs the reason.
	 */
	@Override
	public void onApplicationEvent(ApplicationReadyEvent event) {
		Problem unready = this.topology.unready();
		if (unready != null) {
			logger.info("The application has started, but {}", unready.show().problem());
		}
	}

	/**
	 * Runs a task once {@link #show} has been called for the first time. Without a
	 * topology provider, the task never runs.
	 */
	void onceShown(Runnable task) {
		this.shown.thenRun(task);
	}

	/**
	 * Returns the status of the topology providers, or {@code null} without a provider.
	 */
	@Nullable TopologyStatus status() {
		return this.topology.status();
	}

	List<Problem> problems() {
		return this.problems.list().forOperator();
	}

}
