package io.gobridge.mqtt.route;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.MqttRouteDefinition.AcknowledgingHandler;
import io.gobridge.mqtt.route.payload.ContentEncoding;
import io.gobridge.mqtt.route.payload.ContentTypes;
import io.gobridge.mqtt.route.payload.PayloadRemedies;
import io.gobridge.mqtt.route.payload.RouteContent;
import io.gobridge.mqtt.topic.RetainHandling;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicTemplate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.util.Assert;
import org.springframework.util.unit.DataSize;

/**
 * Builds an {@link MqttRouteDefinition}. Only a topic and a handler are required. Not
 * thread-safe.
 */
public final class MqttRouteDefinitionBuilder implements Cloneable {

	private static final Logger logger = LoggerFactory.getLogger(MqttRouteDefinitionBuilder.class);

	final String id;

	List<String> topics = new ArrayList<>();

	@Nullable String description;

	/** The prefix of the properties that have changed something, or {@code null}. */
	private @Nullable String configuredBy;

	String session = "";

	/** Tells a user's empty name from a route that leaves its session to the default. */
	boolean namesSession;

	int qos = 1;

	@Nullable String group;

	boolean noLocal;

	boolean retainAsPublished;

	RetainHandling retainHandling = RetainHandling.DEFAULT;

	int concurrency;

	@Nullable Boolean awaitCompletion;

	AckMode ackMode = AckMode.AUTO;

	OnFailure onFailure = OnFailure.DEFAULT;

	OnOutage onOutage = OnOutage.DEFAULT;

	@Nullable String deduplicateBy;

	int transactionSize;

	boolean explicitId = true;

	boolean autoStartup = true;

	@Nullable MqttBatch batch;

	@Nullable MqttFailureHandler failureHandler;

	MqttRetry retry = MqttRetry.DEFAULT;

	private @Nullable String orderBy;

	private @Nullable String contentType;

	private ContentEncoding contentEncoding = ContentEncoding.IDENTITY;

	private @Nullable Integer maxInflatedSize;

	/** The payload limit of the route's session, if the route inflates payloads. */
	private int maxPayloadSize;

	private @Nullable MqttRouteHandler handler;

	private boolean settles;

	private @Nullable HandlerSource source;

	/** Whether the handler exists only once the registry has given it converters. */
	private boolean converts;

	/** Whether an adapter of Spring Integration registers the route. */
	boolean ofAdapter;

	/** The lambda, or the object whose method is the handler. */
	@Nullable Object function;

	/** Equal for functions that can take each other's place. */
	List<Object> signature = List.of();

	/** The topics of earlier versions, which the handler has to be able to read. */
	List<TopicTemplate> dropped = List.of();

	MqttRouteDefinitionBuilder(String id) {
		this.id = id;
	}

	/**
	 * Adds topic filters or templates.
	 * @param topics the filters or templates
	 * @return this
	 * @see MqttRoute#topic()
	 */
	public MqttRouteDefinitionBuilder topic(String... topics) {
		this.topics.addAll(List.of(topics));
		return this;
	}

	/**
	 * Describes where the route is declared, for log and exception messages.
	 * @param description a description
	 * @return this
	 */
	public MqttRouteDefinitionBuilder description(String description) {
		this.description = description;
		return this;
	}

	/**
	 * Sets the session, by default the default session.
	 * @param session the name of the session
	 * @return this
	 */
	public MqttRouteDefinitionBuilder session(String session) {
		this.session = session;
		this.namesSession = true;
		return this;
	}

	/**
	 * Sets the maximum quality of service, by default 1.
	 * @param qos 0, 1 or 2
	 * @return this
	 */
	public MqttRouteDefinitionBuilder qos(int qos) {
		this.qos = qos;
		return this;
	}

	/**
	 * Makes the subscriptions shared.
	 * @param group the name of the group, empty or {@code null} for none
	 * @return this
	 */
	public MqttRouteDefinitionBuilder group(@Nullable String group) {
		this.group = (group == null || group.isEmpty()) ? null : group;
		return this;
	}

	/**
	 * Sets No Local.
	 * @param noLocal whether to leave out what this session has published
	 * @return this
	 */
	public MqttRouteDefinitionBuilder noLocal(boolean noLocal) {
		this.noLocal = noLocal;
		return this;
	}

	/**
	 * Sets Retain As Published.
	 * @param retainAsPublished whether the RETAIN flag stays as published
	 * @return this
	 */
	public MqttRouteDefinitionBuilder retainAsPublished(boolean retainAsPublished) {
		this.retainAsPublished = retainAsPublished;
		return this;
	}

	/**
	 * Sets whether retained messages are sent.
	 * @param retainHandling the retain handling
	 * @return this
	 */
	public MqttRouteDefinitionBuilder retainHandling(RetainHandling retainHandling) {
		this.retainHandling = retainHandling;
		return this;
	}

	/**
	 * Sets how many deliveries may be handled at the same time.
	 * @param concurrency a number from 1
	 * @return this
	 */
	public MqttRouteDefinitionBuilder concurrency(int concurrency) {
		require(concurrency >= 1, "concurrency must be at least 1, not " + concurrency);
		this.concurrency = concurrency;
		return this;
	}

	/**
	 * Sets what is handled in order.
	 * @param orderBy a variable of all topics, such as {@code {site}}; empty or
	 * {@code null} for {@linkplain MqttRoute#orderBy() the default}
	 * @return this
	 */
	public MqttRouteDefinitionBuilder orderBy(@Nullable String orderBy) {
		this.orderBy = (orderBy == null || orderBy.isEmpty()) ? null : orderBy;
		return this;
	}

	/**
	 * Sets the content type that is assumed for messages without one.
	 * @param contentType for example {@code application/cbor} or
	 * {@code text/plain;charset=GBK}; empty or {@code null} for none
	 * @return this
	 * @see MqttRoute#contentType()
	 */
	public MqttRouteDefinitionBuilder contentType(@Nullable String contentType) {
		return set("contentType", () -> this.contentType = ContentTypes.parse(contentType));
	}

	/**
	 * Sets how payloads are compressed. A handler of deliveries still gets the original
	 * bytes; {@code handler(byte[].class, ...)} gets them inflated.
	 * @param contentEncoding {@code gzip} or {@code deflate}; empty or {@code null} for
	 * no compression
	 * @return this
	 * @see MqttRoute#contentEncoding()
	 */
	public MqttRouteDefinitionBuilder contentEncoding(@Nullable String contentEncoding) {
		return set("contentEncoding", () -> this.contentEncoding = ContentEncoding.parse(contentEncoding));
	}

	/**
	 * Sets the size that a payload may inflate to. By default that is
	 * {@code session.max-payload-size}, but at least 1 MB. A larger payload is a
	 * conversion failure. A batch or a shared transaction ends, at the latest, once its
	 * payloads together have inflated to the size that is set here, or else to 1 MB.
	 * @param size up to 1 GB
	 * @return this
	 */
	public MqttRouteDefinitionBuilder maxInflatedSize(DataSize size) {
		return set("maxInflatedSize", () -> this.maxInflatedSize = RouteContent.checkedLimit(size));
	}

	private MqttRouteDefinitionBuilder set(String attribute, Runnable assignment) {
		try {
			assignment.run();
			return this;
		}
		catch (IllegalArgumentException ex) {
			throw invalid(attribute + " " + ex.getMessage(), null);
		}
	}

	RouteContent content() {
		int total = (this.maxInflatedSize != null) ? this.maxInflatedSize : RouteContent.LEAST_INFLATED_SIZE;
		int size = (this.maxInflatedSize != null) ? total : Math.max(total, this.maxPayloadSize);
		return new RouteContent(this.contentType, this.contentEncoding, size, total, new PayloadRemedies(this.id), true,
				"MQTT route '" + this.id + "'");
	}

	/**
	 * Sets whether the lane waits for returned futures and replies. If this is set
	 * nowhere, only a future's order key waits. With {@code false}, nothing does.
	 * @param awaitCompletion overrides {@code gobridge.mqtt.route.await-completion}
	 * @return this builder
	 */
	public MqttRouteDefinitionBuilder awaitCompletion(boolean awaitCompletion) {
		this.awaitCompletion = awaitCompletion;
		return this;
	}

	/**
	 * Sets who settles.
	 * @param ackMode the acknowledge mode
	 * @return this
	 */
	public MqttRouteDefinitionBuilder ackMode(AckMode ackMode) {
		this.ackMode = ackMode;
		return this;
	}

	/**
	 * Sets what happens to a delivery when its handler has failed for good.
	 * @param onFailure the policy
	 * @return this
	 */
	public MqttRouteDefinitionBuilder onFailure(OnFailure onFailure) {
		this.onFailure = onFailure;
		return this;
	}

	/**
	 * Sets whether the route waits when its handler fails because a dependency is
	 * unavailable.
	 * @param onOutage the policy
	 * @return this
	 */
	public MqttRouteDefinitionBuilder onOutage(OnOutage onOutage) {
		this.onOutage = onOutage;
		return this;
	}

	/**
	 * Sets what identifies a message, so that it is handled once. Registration fails for
	 * an {@link #asyncHandler} and for {@link AckMode#MANUAL}.
	 * @param expression for example {@code payload.id}; empty or {@code null} for no
	 * de-duplication
	 * @return this
	 * @see MqttRoute#deduplicateBy()
	 */
	public MqttRouteDefinitionBuilder deduplicateBy(@Nullable String expression) {
		this.deduplicateBy = (expression == null || expression.isEmpty()) ? null : expression;
		return this;
	}

	/**
	 * Sets how many messages may share a transaction. Registration fails for an
	 * {@link #asyncHandler}, for {@link AckMode#MANUAL} and for batches.
	 * @param size the maximum number of messages, from 1
	 * @return this
	 * @see MqttRoute#transactionSize()
	 */
	public MqttRouteDefinitionBuilder transactionSize(int size) {
		require(size >= 1, "transactionSize must be at least 1, not " + size);
		this.transactionSize = size;
		return this;
	}

	/**
	 * Sets what decides about deliveries that could not be handled, by default the
	 * {@link MqttFailureHandler} bean of the application.
	 * @param failureHandler the failure handler, or {@code null} for the default
	 * @return this
	 */
	public MqttRouteDefinitionBuilder failureHandler(@Nullable MqttFailureHandler failureHandler) {
		this.failureHandler = failureHandler;
		return this;
	}

	/**
	 * Sets how a failed delivery is retried in place. Values that are {@code null} leave
	 * the earlier ones unchanged.
	 * @param retry the differences from the settings of the session
	 * @return this
	 */
	public MqttRouteDefinitionBuilder retry(MqttRetry retry) {
		this.retry = this.retry.and(retry);
		return this;
	}

	/**
	 * Sets whether the route handles deliveries from the start, or is paused until it is
	 * resumed.
	 * @param autoStartup whether to handle deliveries from the start
	 * @return this
	 */
	public MqttRouteDefinitionBuilder autoStartup(boolean autoStartup) {
		this.autoStartup = autoStartup;
		return this;
	}

	/**
	 * Sets that messages are handled together, by a method with lists as parameters or by
	 * {@link #batchHandler}.
	 * @param batch size and timeout, or {@code null} to handle each separately
	 * @return this
	 */
	public MqttRouteDefinitionBuilder batch(@Nullable MqttBatch batch) {
		this.batch = batch;
		return this;
	}

	/**
	 * Sets how many messages are handled together, and keeps the timeout.
	 * @param size the maximum number of messages, from 1
	 * @return this
	 */
	public MqttRouteDefinitionBuilder batchSize(int size) {
		return batch(((this.batch != null) ? this.batch : MqttBatch.DEFAULT).withSize(size));
	}

	/**
	 * Sets how long to wait for a batch to fill, and keeps its size.
	 * @param timeout the longest time that the first message waits for the others
	 * @return this
	 */
	public MqttRouteDefinitionBuilder batchTimeout(Duration timeout) {
		return batch(((this.batch != null) ? this.batch : MqttBatch.DEFAULT).withTimeout(timeout));
	}

	/**
	 * Applies the configuration of the application for this route.
	 * @return whether there is any
	 */
	boolean configure(RouteConfiguration configuration) {
		this.configuredBy = configuration.configure(this.id, this);
		int before = this.maxPayloadSize;
		this.maxPayloadSize = (this.contentEncoding != ContentEncoding.IDENTITY)
				? configuration.maxPayloadSize(this.session) : 0;
		return this.configuredBy != null || this.maxPayloadSize != before;
	}

	/** Whether two routes differ at most in the instances of their handlers. */
	boolean hasSameValues(MqttRouteDefinitionBuilder other) {
		return Arrays.equals(values(), other.values());
	}

	private @Nullable Object[] values() {
		return new @Nullable Object[] { this.id, this.topics, this.description, this.session, this.qos, this.group,
				this.noLocal, this.retainAsPublished, this.retainHandling, this.concurrency, this.awaitCompletion,
				this.ackMode, this.onFailure, this.onOutage, this.deduplicateBy, this.transactionSize, this.autoStartup,
				this.batch, this.retry, this.orderBy, this.contentType, this.contentEncoding, this.maxInflatedSize,
				this.settles, this.signature };
	}

	/** Clones, so that fields added later are copied too. */
	MqttRouteDefinitionBuilder copy() {
		try {
			MqttRouteDefinitionBuilder copy = (MqttRouteDefinitionBuilder) clone();
			copy.topics = new ArrayList<>(this.topics);
			return copy;
		}
		catch (CloneNotSupportedException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * Sets the handler.
	 * @param handler handles deliveries before it returns
	 * @return this
	 */
	public MqttRouteDefinitionBuilder handler(MqttRouteDefinition.DeliveryHandler handler) {
		handler((delivery, acknowledgment) -> handler.handle(delivery));
		this.settles = false;
		return this;
	}

	/**
	 * Sets the handler.
	 * @param handler handles deliveries, and settles them with {@link AckMode#MANUAL}
	 * @return this
	 */
	public MqttRouteDefinitionBuilder handler(MqttRouteDefinition.AcknowledgingHandler handler) {
		asyncHandler(new StagedHandler.Unconverted(handler));
		return swappable(handler, List.of(AcknowledgingHandler.class), (settings,
				definition) -> new StagedHandler.Unconverted((delivery, acknowledgment) -> definition.reference()
					.<AcknowledgingHandler>function()
					.handle(delivery, acknowledgment)));
	}

	/**
	 * Sets the handler.
	 * @param handler handles deliveries, and returns a stage if that takes longer than
	 * the call
	 * @return this
	 */
	public MqttRouteDefinitionBuilder asyncHandler(MqttRouteHandler handler) {
		this.handler = handler;
		this.settles = true;
		this.converts = false;
		if (handler instanceof StagedHandler || handler instanceof BatchRouteHandler) {
			// The engine calls more of their methods than a wrapper would have.
			return swappable(handler, List.of(handler), null);
		}
		return swappable(handler, List.of(MqttRouteHandler.class),
				(settings,
						definition) -> (delivery, acknowledgment) -> definition.reference()
							.<MqttRouteHandler>function()
							.handle(delivery, acknowledgment));
	}

	private MqttRouteDefinitionBuilder swappable(Object function, List<Object> signature,
			@Nullable HandlerSource source) {
		this.function = function;
		this.signature = signature;
		this.source = source;
		return this;
	}

	/**
	 * Sets a handler of converted payloads, which also gets the variables of the topic.
	 * The payload is converted as for a parameter of an {@link MqttRoute} method; an
	 * empty payload is a conversion failure if the type needs conversion.
	 * @param type the type of the payload
	 * @param handler handles payloads before it returns
	 * @param <T> the type of the payload
	 * @return this
	 */
	public <T> MqttRouteDefinitionBuilder handler(Class<T> type, MqttRouteDefinition.PayloadHandler<T> handler) {
		return bound(handler, List.of(MqttRouteDefinition.PayloadHandler.class, type),
				PayloadHandlers.single(type, null));
	}

	/**
	 * Sets a handler of converted payloads of a generic type.
	 * @param type the type of the payload
	 * @param handler handles payloads before it returns
	 * @param <T> the type of the payload
	 * @return this
	 * @see #handler(Class, MqttRouteDefinition.PayloadHandler)
	 */
	public <T> MqttRouteDefinitionBuilder handler(ParameterizedTypeReference<T> type,
			MqttRouteDefinition.PayloadHandler<T> handler) {
		return bound(handler, List.of(MqttRouteDefinition.PayloadHandler.class, type),
				PayloadHandlers.single(type.getType(), type));
	}

	/**
	 * Sets a handler of batches, by default with {@link MqttBatch#DEFAULT}. Payloads are
	 * converted as for {@link #handler(Class, MqttRouteDefinition.PayloadHandler)}; a
	 * failed conversion does not affect the others.
	 * @param type the type of the payloads
	 * @param handler handles batches before it returns
	 * @param <T> the type of the payloads
	 * @return this
	 */
	public <T> MqttRouteDefinitionBuilder batchHandler(Class<T> type, MqttRouteDefinition.BatchHandler<T> handler) {
		this.batch = (this.batch != null) ? this.batch : MqttBatch.DEFAULT;
		return bound(handler, List.of(MqttRouteDefinition.BatchHandler.class, type), PayloadHandlers.batch(type));
	}

	/**
	 * Sets a method of an object as the handler. It may have the parameters and results
	 * of an {@link MqttRoute} method, but needs no annotation.
	 * @param bean the object, or its proxy
	 * @param method the name of the method, which must not be overloaded
	 * @return this
	 */
	public MqttRouteDefinitionBuilder handler(Object bean, String method) {
		return bound(bean, List.of(bean.getClass(), AopProxyUtils.ultimateTargetClass(bean), method),
				(settings, definition) -> RouteMethods.handler(bean, method, settings.get(), definition));
	}

	private MqttRouteDefinitionBuilder bound(Object function, List<Object> signature, HandlerSource source) {
		asyncHandler((delivery, acknowledgment) -> {
			throw new IllegalStateException("The handler is created when its route is registered");
		});
		this.converts = true;
		return swappable(function, signature, source);
	}

	/**
	 * Checks and builds the definition.
	 * @return the definition
	 * @throws InvalidRouteException if something required is missing, a topic is invalid,
	 * No Local is combined with a shared subscription, or a handler is to settle but gets
	 * no {@link io.gobridge.mqtt.message.Acknowledgment}
	 */
	public MqttRouteDefinition build() {
		MqttRouteHandler handler = checkedHandler();
		List<TopicTemplate> own = checkedTemplates();
		List<TopicTemplate> templates = Stream.concat(own.stream(), this.dropped.stream()).toList();
		try {
			RouteOrder order = (this.orderBy != null) ? RouteOrder.by(this.orderBy, templates)
					: RouteOrder.byDefault(own, this.dropped);
			return new MqttRouteDefinition(copy(), templates, order, handler, this.source, new HandlerReference(this));
		}
		catch (IllegalArgumentException ex) {
			throw invalid(String.valueOf(ex.getMessage()), ex);
		}
	}

	String describe() {
		return "'" + this.id + "'" + ((this.description != null) ? " " + this.description : "")
				+ ((this.configuredBy != null) ? " with what " + this.configuredBy + " says" : "");
	}

	private MqttRouteHandler checkedHandler() {
		MqttRouteHandler handler = this.handler;
		require(!this.id.isBlank(), "it has no id");
		if (handler == null) {
			throw invalid("it has no handler", null);
		}
		require(this.ackMode != AckMode.MANUAL || this.settles,
				"ackMode is MANUAL, but the handler gets no Acknowledgment to settle with, so nothing would ever be"
						+ " acknowledged");
		require(this.converts || (this.batch != null) == handler instanceof BatchRouteHandler,
				"it must have a batch size if its handler takes batches, and none otherwise");
		require(this.batch == null || this.ackMode != AckMode.MANUAL,
				"ackMode is MANUAL, but a batch is settled when its handler has finished");
		return handler;
	}

	private List<TopicTemplate> checkedTemplates() {
		require(!this.topics.isEmpty(), "it has no topic");
		require(this.qos >= 0 && this.qos <= 2, "qos must be 0, 1 or 2, not " + this.qos);
		List<TopicTemplate> templates = templates();
		boolean shared = templates.stream().anyMatch((template) -> template.filter().isShared());
		// MQTT 5, 3.8.3.1: a protocol error, for which the broker would close the
		// connection of all routes, and again after each reconnect.
		require(!(shared && this.noLocal), "noLocal is a protocol error on a shared subscription");
		if (shared && this.retainHandling != RetainHandling.DEFAULT) {
			logger.warn("MQTT route {}: retainHandling {} is set on a shared subscription, for which brokers"
					+ " need not send retained messages at all", describe(), this.retainHandling);
		}
		templates.forEach((template) -> warnOfStrippedPrefix(template.filter()));
		return templates;
	}

	/** Only a warning, since these are ordinary topics on other brokers. */
	private void warnOfStrippedPrefix(TopicFilter filter) {
		for (String prefix : List.of("$q/", "$stream/", "$s/")) {
			if (filter.value().startsWith(prefix)) {
				logger
					.warn("MQTT route {}: the filter '{}' begins with '{}'. EMQX 6 delivers the messages of its queues and "
							+ "streams without that prefix, so they do not match this route, and are dropped as orphans. "
							+ "On EMQX, subscribe to the topics themselves", describe(), filter, prefix);
			}
		}
	}

	List<TopicTemplate> templates() {
		return this.topics.stream().map(this::template).toList();
	}

	private TopicTemplate template(String topic) {
		try {
			TopicTemplate template = TopicTemplate.of(topic);
			if (this.group == null) {
				return template;
			}
			Assert.isTrue(!template.filter().isShared(),
					() -> "topic '" + topic + "' already names a group, in addition to group '" + this.group + "'");
			// Checks the group separately: in the complete text a slash would end it.
			TopicFilter.shared(this.group, template.filter().value());
			return TopicTemplate.of("$share/" + this.group + "/" + topic);
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidRouteException(describe(), String.valueOf(ex.getMessage()),
					"Correct the declaration of the route.", ex);
		}
	}

	private void require(boolean condition, String otherwise) {
		if (!condition) {
			throw invalid(otherwise, null);
		}
	}

	private InvalidRouteException invalid(String reason, @Nullable Throwable cause) {
		return new InvalidRouteException(describe(), reason, "Correct the declaration of the route.", cause);
	}

}
