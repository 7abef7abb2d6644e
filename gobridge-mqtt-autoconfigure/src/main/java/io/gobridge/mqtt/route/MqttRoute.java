package io.gobridge.mqtt.route;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.aot.hint.annotation.Reflective;
import org.springframework.core.annotation.AliasFor;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.topic.RetainHandling;

/**
 * Declares that a method of a bean handles the messages of one or more topic filters, or
 * that the {@link MqttHandler} methods of a class do, each for its own type of message.
 * Repeatable: every annotation is a route of its own. Also works as a meta-annotation.
 * <p>
 * Every String attribute may contain <code>${}</code> placeholders and <code>#{}</code>
 * expressions. If one cannot be resolved, the application does not start.
 * <p>
 * The method may be declared in a class or an interface, with any visibility except
 * private. The bean must be a singleton or have a scoped proxy; it is created at startup
 * even if it is lazy, because messages may already be waiting at the broker. All routes
 * are registered once all singletons exist, and before any session connects.
 * <p>
 * Parameters, in any order:
 * <ul>
 * <li>the payload: the parameter with
 * {@link org.springframework.messaging.handler.annotation.Payload @Payload}, or else the
 * one parameter that is none of the following. {@code byte[]} gets the bytes themselves,
 * {@link java.nio.ByteBuffer} a read-only view, and Paho v5's {@code MqttMessage} a copy
 * with the QoS, flags and properties; {@code String} is decoded strictly, as UTF-8 or by
 * the charset of the content type, and any other type is converted by the
 * {@code MessageConverter} beans and then as JSON. {@code @Valid} and {@code @Validated}
 * are honored. An empty payload is an empty array, buffer or String, and an empty
 * {@link java.util.Optional}. A type that needs conversion gets {@code null}, unless the
 * parameter is primitive, has {@code @Payload} with {@code required}, or is declared to
 * be non-null (JSpecify, Kotlin): then it is a conversion failure.</li>
 * <li>{@link TopicVariable}, {@link UserProperty},
 * {@link org.springframework.messaging.handler.annotation.Header @Header} and
 * {@link org.springframework.messaging.handler.annotation.Headers @Headers} with the
 * names of {@link MqttMessageHeaders}</li>
 * <li>{@link io.gobridge.mqtt.message.MqttDelivery},
 * {@link io.gobridge.mqtt.message.Acknowledgment},
 * {@link io.gobridge.mqtt.message.UserProperties},
 * {@link org.springframework.messaging.Message} and
 * {@link org.springframework.messaging.MessageHeaders}</li>
 * <li>whatever a {@code HandlerMethodArgumentResolver} bean supports</li>
 * </ul>
 * The method returns nothing, or a {@link java.util.concurrent.CompletionStage} or
 * {@code Mono} whose completion settles the delivery, or a value that is published to the
 * response topic of the delivery, or else to the topics of
 * {@link org.springframework.messaging.handler.annotation.SendTo @SendTo}. An
 * asynchronous value is published only with that annotation.
 *
 * @see MqttRouteHandler for threads, order and failures
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ ElementType.TYPE, ElementType.METHOD })
@Repeatable(MqttRoutes.class)
@Reflective(HandlerMethodHints.class)
public @interface MqttRoute {

	/**
	 * Same as {@link #topic()}.
	 * @return the topic filters or templates
	 */
	@AliasFor("topic")
	String[] value() default {};

	/**
	 * Topic filters (MQTT 5, section 4.7) or templates such as
	 * {@code sensors/{site}/temperature}: {@code {name}} is exactly one level, and
	 * {@code {*name}}, at the end, is the rest.
	 * @return the topic filters or templates
	 */
	@AliasFor("value")
	String[] topic() default {};

	/**
	 * The id, unique in the application. By default the name of the bean and the name of
	 * the method.
	 * @return the id
	 */
	String id() default "";

	/**
	 * The name of the session, by default the default session.
	 * @return the name of the session
	 */
	String session() default "";

	/**
	 * The maximum quality of service to subscribe with.
	 * @return 0, 1 or 2
	 */
	int qos() default 1;

	/**
	 * The group of a shared subscription (MQTT 5, section 4.8.2): each message goes to
	 * one member of the group.
	 * @return the name of the group
	 */
	String group() default "";

	/**
	 * Whether the broker leaves out messages that this session has published. Not allowed
	 * for shared subscriptions, where it is a protocol error.
	 * @return whether to set No Local
	 */
	boolean noLocal() default false;

	/**
	 * Whether messages keep the RETAIN flag they were published with. By default the flag
	 * only says that the broker had retained the message.
	 * @return whether to set Retain As Published
	 */
	boolean retainAsPublished() default false;

	/**
	 * Whether retained messages are sent when the filter is subscribed.
	 * @return the retain handling
	 */
	RetainHandling retainHandling() default RetainHandling.DEFAULT;

	/**
	 * How many deliveries may be handled at the same time. One topic is always handled in
	 * order. Defaults to {@code gobridge.mqtt.route.concurrency}.
	 * @return a number from 1
	 */
	String concurrency() default "";

	/**
	 * Who settles a delivery: the engine, or the method itself.
	 * @return the acknowledge mode
	 */
	AckMode ackMode() default AckMode.AUTO;

	/**
	 * What happens to a delivery when its last retry has failed.
	 * @return the policy
	 */
	OnFailure onFailure() default OnFailure.DEFAULT;

	/**
	 * Whether the route waits when the method fails because a dependency is unavailable.
	 * @return the policy
	 */
	OnOutage onOutage() default OnOutage.DEFAULT;

	/**
	 * The content type that is assumed for messages without one, as all are in MQTT
	 * 3.1.1. It selects the format, the charset, the converter and the
	 * {@link MqttHandler} method.
	 * @return for example {@code application/cbor} or {@code text/plain;charset=GBK};
	 * empty for none
	 */
	String contentType() default "";

	/**
	 * How payloads are compressed. They are inflated for every parameter except
	 * {@link io.gobridge.mqtt.message.MqttDelivery}. One that is damaged, or inflates
	 * beyond {@code gobridge.mqtt.routes.<id>.max-inflated-size}, is a conversion
	 * failure.
	 * @return {@code gzip}, which passes uncompressed payloads through; {@code deflate},
	 * with or without a zlib header; empty for no compression
	 */
	String contentEncoding() default "";

	/**
	 * Handles each message once: a SpEL expression over {@code payload} (converted),
	 * {@code variables} and {@code userProperties} that identifies a message on its
	 * topic, for example {@code payload.id}. The method runs in a JDBC or JPA transaction
	 * that also records this key, and any exception rolls both back. A known key with the
	 * same payload is settled without a call; with another payload, or without a key, the
	 * message becomes a dead letter.
	 * <p>
	 * The route needs an {@link #id()}, and the method must finish its work before it
	 * returns.
	 * @return the expression, empty for no de-duplication
	 */
	String deduplicateBy() default "";

	/**
	 * The maximum number of messages that share a JDBC or JPA transaction. The method is
	 * still called for each. A transaction takes only messages that already wait, and
	 * begins no call after 50 ms. Messages are settled and replies are sent after the
	 * commit.
	 * <p>
	 * Any failure up to the commit rolls back, and the messages are repeated singly, so
	 * their effects outside the database repeat. The method must finish its work before
	 * it returns, and cannot take batches.
	 * @return a number from 1; empty if the engine is to share no transaction
	 */
	String transactionSize() default "";

	/**
	 * What is handled in order: a variable that all topics of the route have, for example
	 * {@code {site}}. Messages with the same value are then handled one after the other,
	 * whatever their topics.
	 * <p>
	 * By default, messages of the same topic are handled in order. If the route has
	 * several topics, all with the same variables and no other wildcard, so are all
	 * messages with the same values of these variables.
	 * @return the variable; empty for the default
	 */
	String orderBy() default "";

	/**
	 * Whether the next message of a lane waits until a returned future, a suspending
	 * function and any reply have completed. If this is set nowhere, only the next
	 * message of the same order key waits, and not for replies or returned publishes.
	 * With {@code false}, no message waits.
	 * @return {@code true} or {@code false}; empty for
	 * {@code gobridge.mqtt.route.await-completion}
	 */
	String awaitCompletion() default "";

	/**
	 * The name of the {@link MqttFailureHandler} bean that decides what happens to failed
	 * deliveries. Defaults to that of the application.
	 * @return the name of the bean
	 */
	String failureHandler() default "";

	/**
	 * The maximum number of messages that are handled together. With this or
	 * {@link #batchTimeout()}, each parameter of the method is a list with one element
	 * per message, of any type that the parameter could have without it. A batch is
	 * handed over when it has this size, when its first message has waited for
	 * {@link #batchTimeout()}, when its payloads fill its part of the heap, or when no
	 * more messages can come before some are settled.
	 * @return a number from 1; 100 if only {@link #batchTimeout()} is set
	 * @see MqttBatchException
	 */
	String batchSize() default "";

	/**
	 * The longest time that the first message of a batch waits for the others.
	 * @return a duration such as {@code 200ms}; a second if only {@link #batchSize()} is
	 * set. With {@code 0}, a batch contains whatever arrived while the previous one was
	 * being handled
	 */
	String batchTimeout() default "";

	/**
	 * Whether deliveries are handled from the start; with {@code false} the route is
	 * {@link RouteState#PAUSED} until {@link MqttRouteRegistry#resume(String)}.
	 * @return {@code true} or {@code false}
	 */
	String autoStartup() default "true";

}
