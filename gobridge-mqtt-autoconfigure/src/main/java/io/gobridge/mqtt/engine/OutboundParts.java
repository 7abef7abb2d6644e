package io.gobridge.mqtt.engine;

import java.util.function.Supplier;

import io.gobridge.mqtt.engine.election.SecondConnection;
import io.gobridge.mqtt.outbox.DurableOutbox;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.outbox.OutboxSettings;
import io.gobridge.mqtt.outbox.UnsentMessages;
import io.gobridge.mqtt.publish.DurablePublishing;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.OutboundMessages;
import io.gobridge.mqtt.publish.PublishSettings;
import io.gobridge.mqtt.publish.PublishStatistics;
import io.gobridge.mqtt.publish.RequestFlow;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.session.OutboundFlow;
import org.jspecify.annotations.Nullable;

/** The second stage of a {@link SessionAssembly}: the components that publish. */
final class OutboundParts {

	final OutboundMessages messages;

	final @Nullable DurableOutbox outbox;

	final RequestReplies replies;

	/**
	 * The template that always publishes over the session's main connection, even if
	 * there is a second connection. The replies of handlers are sent with it.
	 */
	final MqttTemplate sessionTemplate;

	/**
	 * The internal session behind the second, publish-only connection, if there is one.
	 */
	final @Nullable SessionAssembly publishing;

	/**
	 * The template that the application gets. It uses the second connection, if there is
	 * one.
	 */
	final MqttTemplate template;

	/**
	 * Creates the components.
	 * @param inbound supplies the next stage once the session runs. A publish that the
	 * outbox gives up becomes a dead letter, whose store may in turn publish to a topic
	 */
	OutboundParts(SessionBase base, Supplier<InboundParts> inbound) {
		EngineSettings settings = base.settings;
		this.messages = new OutboundMessages(base.name(), settings.publish(), base.identifiers, base.loop, base.clock,
				base.callers);
		this.messages.recoverWith(base.workProblems, base.handle::reconnectPromptly,
				() -> inbound.get().router.pollReaderPaused());
		this.messages.refuseWhile(base.leadership::mayBeErased);
		this.messages.reportTo(base.losses);
		this.messages.unstarted(true);
		this.outbox = createOutbox(base, inbound);
		OutboundFlow flow = (this.outbox != null) ? this.outbox : this.messages;
		this.replies = new RequestReplies((subscription) -> new RequestFlow(this.messages, flow, settings.publish(),
				settings.replyTopic(), subscription, base.ports.replyConverter(), base.loop, base.clock, base.callers),
				base.loop);
		DurablePublishing durable = (this.outbox != null) ? this.outbox
				: DurablePublishing.none(settings.origin().keys(), base.losses);
		this.sessionTemplate = template(base.ports, durable);
		SecondConnection second = base.coordinator.secondConnection();
		this.publishing = (second != null) ? PublishingAssembly.create(base, second) : null;
		this.template = (this.publishing != null) ? this.publishing.outbound.template(base.ports, durable)
				: this.sessionTemplate;
	}

	private @Nullable DurableOutbox createOutbox(SessionBase base, Supplier<InboundParts> inbound) {
		Outbox stored = base.store.outbox();
		if (stored == null) {
			return null;
		}
		UnsentMessages unsent = new UnsentDeadLetters(base.name(), () -> inbound.get().deadLetters,
				base.store.reserve(), (letter) -> inbound.get().deadLettered(letter), base.clock,
				(outcome) -> inbound.get().router.statistics().deadLetter(null, outcome));
		PublishSettings publish = base.settings.publish();
		MemoryBudget callerMemory = base.settings.router()
			.memory()
			.budget(InboundMemory.Purpose.OUTBOX_CALLERS, OutboxSettings.CALLER_MEMORY);
		OutboxSettings settings = new OutboxSettings(base.settings.outbox().byDefault(), publish.timeout(),
				publish.bufferMemory(), publish.onOverflow(), callerMemory,
				base.settings.session().hasRenewableCredentials());
		DurableOutbox outbox = new DurableOutbox(base.name(), stored, settings, this.messages, unsent, base.loop,
				base.clock, base.handle, base.callers);
		outbox.reportTo(base.losses);
		return outbox;
	}

	private MqttTemplate template(EnginePorts ports, DurablePublishing durable) {
		return new MqttTemplate(this.messages, this.replies.requests(), ports.converter(), ports.publishObservations(),
				durable);
	}

	/** Counts the publishes over all connections of the session. */
	PublishStatistics statistics() {
		return (this.publishing != null)
				? new PublishingAssembly.Statistics(this.sessionTemplate.statistics(), this.template.statistics())
				: this.template.statistics();
	}

	boolean isSecondConnected() {
		return this.publishing != null && this.publishing.session.snapshot().connAck() != null;
	}

}
