package io.gobridge.mqtt.actuate;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionSet;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradations;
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
 * The problems that belong to no session, such as a session that was refused. They are
 * shown only in an application with a provider, which may have no session at all.
 * Internal, thread-safe, and nothing blocks.
 */
public final class ApplicationParts implements ApplicationListener<ApplicationReadyEvent> {

	private static final Logger logger = LoggerFactory.getLogger(MqttTopologyManager.class);

	private final SessionSet<MqttSessionParts> sessions;

	private final BooleanSupplier takeoverFailed;

	private final Degradations problems;

	private final TopologyReport topology;

	private final CompletableFuture<Void> shown = new CompletableFuture<>();

	/**
	 * Creates it without a problem.
	 * @param standsBy whether this instance would replace a running one
	 * @param takeoverFailed whether it could not take the store directory over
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

	/** Where other parts begin and end such problems. */
	public Degradations problems() {
		return this.problems;
	}

	/** Gives each session its share of the providers' status, and reports the rest. */
	public void show(TopologyStatus status) {
		List<MqttSessionParts> all = this.sessions.all();
		StatusShares shares = new StatusShares(status, names(all, false), names(all, true));
		all.forEach((parts) -> parts.topology().show(shares.of(parts.name())));
		this.topology.show(shares.ofApplication());
		showTakeover(all.isEmpty() && this.takeoverFailed.getAsBoolean());
		this.shown.complete(null);
	}

	/** Where there are sessions, each reports the failure itself. */
	private void showTakeover(boolean failed) {
		if (failed) {
			this.problems.begin(Degradation.Reason.TAKEOVER_FAILED, "",
					"this instance is not ready, since it could not take its store directory over",
					"Remove the cause that the log names, and restart the application. " + Runbook.TAKEOVER_FAILED);
		}
		else {
			this.problems.end(Degradation.Reason.TAKEOVER_FAILED, "");
		}
	}

	private static Set<String> names(List<MqttSessionParts> sessions, boolean provided) {
		return sessions.stream()
			.filter((parts) -> parts.provided() == provided)
			.map(MqttSessionParts::name)
			.collect(Collectors.toSet());
	}

	/** Logs why a started application is not ready, unless a session does. */
	@Override
	public void onApplicationEvent(ApplicationReadyEvent event) {
		Degradation unready = this.topology.unready();
		if (unready != null) {
			logger.info("The application has started, but {}", unready.problem());
		}
	}

	/** Runs a task once a provider is known to exist, which may be never. */
	void onceShown(Runnable task) {
		this.shown.thenRun(task);
	}

	/** Returns {@code null} without a provider. */
	@Nullable TopologyStatus status() {
		return this.topology.status();
	}

	List<Degradation> degradations() {
		return Stream.concat(this.problems.current().stream(), Stream.ofNullable(this.topology.unready())).toList();
	}

}
