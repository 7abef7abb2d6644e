package io.gobridge.mqtt.route;

import java.util.List;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.payload.RouteContent;
import io.gobridge.mqtt.topic.RetainHandling;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicTemplate;

/**
 * The definition of a route: which messages it wants and what handles them. Immutable.
 * Register it with {@link MqttRouteRegistry#register(MqttRouteDefinition)}.
 */
public final class MqttRouteDefinition {

	/** A copy of the builder, which nothing changes. */
	private final MqttRouteDefinitionBuilder origin;

	private final String description;

	private final List<String> topics;

	private final List<TopicTemplate> templates;

	private final RouteOrder order;

	private final RouteContent content;

	private final MqttRouteHandler handler;

	private final @Nullable HandlerSource source;

	private final HandlerReference reference;

	MqttRouteDefinition(MqttRouteDefinitionBuilder origin, List<TopicTemplate> templates, RouteOrder order,
			MqttRouteHandler handler, @Nullable HandlerSource source, HandlerReference reference) {
		this.origin = origin;
		this.description = origin.describe();
		this.topics = List.copyOf(origin.topics);
		this.templates = List.copyOf(templates);
		this.order = order;
		this.content = origin.content();
		this.handler = handler;
		this.source = source;
		this.reference = reference;
	}

	/**
	 * Applies the configuration of the application for this route.
	 * @return this, or another definition
	 * @throws InvalidRouteException if the configuration makes it invalid
	 */
	MqttRouteDefinition configured(RouteConfiguration configuration) {
		MqttRouteDefinitionBuilder builder = this.origin.copy();
		return builder.configure(configuration) ? builder.build() : this;
	}

	/**
	 * Creates the handler of one registration.
	 * @param settings the converters
	 * @return the same definition, with a handler reference of its own
	 * @throws InvalidRouteException if the handler cannot be created
	 */
	MqttRouteDefinition bind(Supplier<HandlerMethodSettings> settings) {
		HandlerSource source = this.source;
		if (source == null) {
			return new MqttRouteDefinition(this.origin, this.templates, this.order, this.handler, null,
					new HandlerReference(this.origin));
		}
		MqttRouteDefinitionBuilder origin = this.origin;
		HandlerReference own = new HandlerReference(origin);
		MqttRouteDefinition unbound = new MqttRouteDefinition(origin, this.templates, this.order, this.handler, source,
				own);
		return new MqttRouteDefinition(origin, this.templates, this.order, source.create(settings, unbound), null, own);
	}

	/** The same route, whose handler can also read the topics of earlier versions. */
	MqttRouteDefinition alsoReading(List<TopicTemplate> dropped) {
		MqttRouteDefinitionBuilder builder = this.origin.copy();
		builder.dropped = dropped;
		return builder.build();
	}

	/** The values from which it was built. The caller must not change them. */
	MqttRouteDefinitionBuilder values() {
		return this.origin;
	}

	HandlerReference reference() {
		return this.reference;
	}

	/**
	 * Starts the definition of a route.
	 * @param id the id, unique in the application
	 * @return a builder
	 */
	public static MqttRouteDefinitionBuilder builder(String id) {
		return new MqttRouteDefinitionBuilder(id);
	}

	/**
	 * The name of the route in the configuration ({@code gobridge.mqtt.routes.<id>}), in
	 * logs, meters and endpoints.
	 * @return the id, unique in the application
	 */
	public String id() {
		return this.origin.id;
	}

	/**
	 * Describes where the route was declared.
	 * @return a description for log and exception messages
	 */
	public String description() {
		return this.description;
	}

	/**
	 * The name of the session.
	 * @return the name, empty for the default session
	 */
	public String session() {
		return this.origin.session;
	}

	/**
	 * The declared topics.
	 * @return the filters or templates, without the group
	 */
	public List<String> topics() {
		return this.topics;
	}

	/**
	 * The templates of the topics.
	 * @return the templates in the order of {@link #topics()}, as shared subscriptions if
	 * the route has a group
	 */
	public List<TopicTemplate> templates() {
		return this.templates;
	}

	/**
	 * The effective topic filters.
	 * @return the filters in the order of {@link #topics()}
	 */
	public List<TopicFilter> filters() {
		return this.templates.stream().map(TopicTemplate::filter).toList();
	}

	/**
	 * The maximum QoS. The broker may grant less, and sends each message at the lower of
	 * the granted QoS and the QoS it was published with.
	 * @return 0, 1 or 2
	 */
	public int qos() {
		return this.origin.qos;
	}

	/**
	 * The group that shares the messages of this route (MQTT 5, section 4.8.2).
	 * @return the name of the group, or {@code null} if the route receives every message
	 */
	public @Nullable String group() {
		return this.origin.group;
	}

	/**
	 * Whether the broker leaves out messages that this session has published (MQTT 5,
	 * section 3.8.3.1).
	 * @return whether No Local is set; never with a {@link #group()}
	 */
	public boolean noLocal() {
		return this.origin.noLocal;
	}

	/**
	 * Whether messages keep the RETAIN flag they were published with (MQTT 5, section
	 * 3.8.3.1).
	 * @return {@code false} if the flag is only set on messages that the broker had
	 * retained
	 */
	public boolean retainAsPublished() {
		return this.origin.retainAsPublished;
	}

	/**
	 * Whether the broker sends the messages it has retained when the route subscribes.
	 * @return the retain handling
	 */
	public RetainHandling retainHandling() {
		return this.origin.retainHandling;
	}

	/**
	 * The number of lanes.
	 * @return a number from 1, or 0 if the route does not say
	 */
	public int concurrency() {
		return this.origin.concurrency;
	}

	/**
	 * Who settles a delivery: the engine when the handler has succeeded, or the handler
	 * itself.
	 * @return the acknowledge mode
	 */
	public AckMode ackMode() {
		return this.origin.ackMode;
	}

	/**
	 * What happens to a delivery when its handler has failed for good, after all retries.
	 * @return the policy; {@link OnFailure#DEFAULT} for the policy of the session
	 */
	public OnFailure onFailure() {
		return this.origin.onFailure;
	}

	/**
	 * Whether the route waits when its handler fails because a dependency is unavailable.
	 * @return the policy; {@link OnOutage#DEFAULT} for the policy of the session
	 */
	public OnOutage onOutage() {
		return this.origin.onOutage;
	}

	/**
	 * What identifies a message, so that it is handled once.
	 * @return the expression, or {@code null} if the route does not de-duplicate
	 * @see MqttRoute#deduplicateBy()
	 */
	public @Nullable String deduplicateBy() {
		return this.origin.deduplicateBy;
	}

	/**
	 * How many messages may share a transaction.
	 * @return a number from 1, or 0 if the route does not say
	 * @see MqttRoute#transactionSize()
	 */
	public int transactionSize() {
		return this.origin.transactionSize;
	}

	RouteContent content() {
		return this.content;
	}

	boolean hasExplicitId() {
		return this.origin.explicitId;
	}

	/**
	 * What decides about deliveries that could not be handled.
	 * @return the handler of this route, or {@code null} for that of the application
	 */
	public @Nullable MqttFailureHandler failureHandler() {
		return this.reference.failureHandler();
	}

	/**
	 * How a failed delivery is retried in place.
	 * @return the differences from the settings of the session
	 */
	public MqttRetry retry() {
		return this.origin.retry;
	}

	/**
	 * Whether the route handles messages as soon as it is registered. If not, it is
	 * paused until it is resumed: its filters are subscribed, and the broker keeps
	 * messages at QoS 1 and 2.
	 * @return whether it starts automatically
	 */
	public boolean autoStartup() {
		return this.origin.autoStartup;
	}

	/**
	 * Which deliveries are handled in order.
	 * @return those of one topic, or those with the same values of variables
	 */
	public RouteOrder order() {
		return this.order;
	}

	/**
	 * Returns whether the lane waits for returned futures and replies.
	 * @return {@code null} if {@code gobridge.mqtt.route.await-completion} applies
	 */
	public @Nullable Boolean awaitCompletion() {
		return this.origin.awaitCompletion;
	}

	/**
	 * How many messages are handled together.
	 * @return the size and the timeout, or {@code null} if each is handled separately
	 */
	public @Nullable MqttBatch batch() {
		return this.origin.batch;
	}

	/**
	 * The handler of the deliveries. Called on the lanes of the route, one delivery at a
	 * time per lane, and again for a delivery that is retried or redelivered.
	 * @return the handler
	 */
	public MqttRouteHandler handler() {
		return this.handler;
	}

	@Override
	public String toString() {
		return "route '" + this.origin.id + "' " + this.topics;
	}

	/**
	 * Handles deliveries that are settled when the method has returned.
	 */
	@FunctionalInterface
	public interface DeliveryHandler {

		/**
		 * Handles one delivery.
		 * @param delivery the delivery
		 * @throws Exception if the delivery could not be handled
		 */
		void handle(MqttDelivery delivery) throws Exception;

	}

	/**
	 * Handles payloads.
	 *
	 * @param <T> the type of the payload
	 */
	@FunctionalInterface
	public interface PayloadHandler<T> {

		/**
		 * Handles one delivery.
		 * @param payload the payload, converted
		 * @param context the delivery, the variables of its topic, and its acknowledgment
		 * @throws Exception if the delivery could not be handled
		 */
		void handle(T payload, MqttRouteContext context) throws Exception;

	}

	/**
	 * Handles the payloads of a batch.
	 *
	 * @param <T> the type of the payload
	 */
	@FunctionalInterface
	public interface BatchHandler<T> {

		/**
		 * Handles a batch.
		 * @param payloads the payloads, converted, in the order of receipt
		 * @param contexts the delivery and the topic variables of each payload
		 * @throws MqttBatchException if one message could not be handled but those before
		 * it were
		 * @throws Exception if the batch could not be handled
		 */
		void handle(List<T> payloads, List<MqttRouteContext> contexts) throws Exception;

	}

	/**
	 * Handles deliveries that it may settle itself.
	 */
	@FunctionalInterface
	public interface AcknowledgingHandler {

		/**
		 * Handles one delivery.
		 * @param delivery the delivery
		 * @param acknowledgment settles the delivery; only to be used with
		 * {@link AckMode#MANUAL}
		 * @throws Exception if the delivery could not be handled
		 */
		void handle(MqttDelivery delivery, Acknowledgment acknowledgment) throws Exception;

	}

}
