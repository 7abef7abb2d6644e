package io.gobridge.mqtt.integration;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.publish.DurablePublish;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.topic.InvalidTopicNameException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.ParameterizedTypeReference;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.mqtt.support.MqttHeaders;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHandlingException;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.support.ErrorMessage;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.util.MimeTypeUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * What becomes of a message that is to be published, without a broker.
 */
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("removal")
class MqttTemplateMessageHandlerTests {

	private final Published published = new Published();

	@AutoClose
	private final AnnotationConfigApplicationContext integration = new AnnotationConfigApplicationContext(
			Integration.class);

	private MqttTemplateMessageHandler handler(@Nullable String topic) {
		MqttTemplateMessageHandler handler = new MqttTemplateMessageHandler(this.published, topic);
		handler.setBeanFactory(new DefaultListableBeanFactory());
		return handler;
	}

	private static Message<String> message(String header, Object value) {
		return MessageBuilder.withPayload("secret").setHeader(header, value).build();
	}

	@Test
	void publishesWithTheDefaultsWhereTheMessageDoesNotSay() {
		MqttTemplateMessageHandler handler = handler("b");
		handler.setDefaultQos(2);
		handler.setDefaultRetained(true);
		handler.afterPropertiesSet();
		handler.handleMessage(new GenericMessage<>("hello"));
		assertThat(this.published.calls).singleElement().satisfies((call) -> {
			assertThat(call.topic()).isEqualTo("b");
			assertThat(call.payload()).isEqualTo("hello");
			assertThat(call.options().qos()).isEqualTo(2);
			assertThat(call.options().retain()).isTrue();
		});
	}

	@Test
	void honoursTheHeadersOfSpringIntegration() {
		MqttTemplateMessageHandler handler = handler("b");
		handler.setUserPropertyNames("site*", "id", "replyChannel", "traceparent");
		handler.afterPropertiesSet();
		handler.handleMessage(MessageBuilder.withPayload("hello")
			.setHeader(MqttHeaders.TOPIC, "c")
			.setHeader(MqttHeaders.QOS, 0)
			.setHeader(MqttHeaders.RETAINED, true)
			.setHeader(MessageHeaders.CONTENT_TYPE, MimeTypeUtils.TEXT_PLAIN)
			.setHeader(MqttHeaders.RESPONSE_TOPIC, "answers")
			.setHeader(MqttHeaders.CORRELATION_DATA, "7")
			.setHeader(MqttHeaders.MESSAGE_EXPIRY_INTERVAL, 60L)
			.setHeader("siteName", "north")
			.setHeader("siteNumber", 1)
			.setHeader("other", "no")
			.setHeader("traceparent", "00-1-2-01")
			.build());
		assertThat(this.published.calls).singleElement().satisfies((call) -> {
			assertThat(call.topic()).isEqualTo("c");
			PublishOptions options = call.options();
			assertThat(options.qos()).isZero();
			assertThat(options.retain()).isTrue();
			assertThat(options.contentType()).isEqualTo("text/plain");
			assertThat(options.responseTopic()).isEqualTo("answers");
			assertThat(options.correlationData()).asString().isEqualTo("7");
			assertThat(options.messageExpiry()).isEqualTo(Duration.ofMinutes(1));
			assertThat(options.userProperties()).containsExactly(new UserProperties.Entry("siteName", "north"));
		});
	}

	@Test
	void evaluatesExpressions() {
		MqttTemplateMessageHandler handler = handler(null);
		handler.setTopicExpressionString("'site/' + headers.site");
		handler.setQosExpressionString("payload.length() > 3 ? 2 : null");
		handler.setRetainedExpressionString("headers['keep']");
		handler.setBeanFactory(this.integration.getBeanFactory());
		handler.afterPropertiesSet();
		handler
			.handleMessage(MessageBuilder.withPayload("long").setHeader("site", "1").setHeader("keep", true).build());
		handler.handleMessage(MessageBuilder.withPayload("s").setHeader("site", "2").build());
		assertThat(this.published.calls).extracting(Call::topic).containsExactly("site/1", "site/2");
		assertThat(this.published.calls).extracting((call) -> call.options().qos()).containsExactly(2, 1);
		assertThat(this.published.calls).extracting((call) -> call.options().retain()).containsExactly(true, false);
	}

	@ParameterizedTest
	@ValueSource(strings = { "a/#", "a/+/b", "", "$share/g/a", "a\u0000b" })
	void refusesWhatIsNoTopicName(String topic) {
		assertThatExceptionOfType(InvalidTopicNameException.class).isThrownBy(() -> Mqtt.outbound(topic));
		MqttTemplateMessageHandler handler = handler("b");
		handler.afterPropertiesSet();
		assertThatExceptionOfType(InvalidOutboundMessageException.class)
			.isThrownBy(() -> handler.handleMessage(message(MqttHeaders.TOPIC, topic)))
			.withMessageContaining("Invalid topic name")
			.withCauseInstanceOf(InvalidTopicNameException.class);
		assertThat(this.published.calls).isEmpty();
	}

	@Test
	void refusesAMessageWithoutATopic() {
		MqttTemplateMessageHandler handler = handler(null);
		handler.setAsync(true);
		handler.afterPropertiesSet();
		assertThatExceptionOfType(InvalidOutboundMessageException.class)
			.isThrownBy(() -> handler.handleMessage(new GenericMessage<>("secret")))
			.withMessageContaining("no topic")
			.withMessageContaining("mqtt_topic")
			.satisfies((failure) -> assertThat(failure.toString()).doesNotContain("secret"));
	}

	@Test
	void namesTheHeaderThatHasTheWrongType() {
		MqttTemplateMessageHandler handler = handler("b");
		handler.afterPropertiesSet();
		for (Message<String> message : List.of(message(MqttHeaders.TOPIC, 1), message(MqttHeaders.QOS, "1"),
				message(MqttHeaders.RETAINED, "yes"), message(MessageHeaders.CONTENT_TYPE, 1),
				message(MqttHeaders.RESPONSE_TOPIC, 1), message(MqttHeaders.CORRELATION_DATA, 1),
				message(MqttHeaders.MESSAGE_EXPIRY_INTERVAL, "soon"),
				message(MqttHeaders.MESSAGE_EXPIRY_INTERVAL, -1L))) {
			assertThatExceptionOfType(InvalidOutboundMessageException.class)
				.isThrownBy(() -> handler.handleMessage(message))
				.withMessageContaining("must be");
		}
		assertThatExceptionOfType(InvalidOutboundMessageException.class)
			.isThrownBy(() -> handler.handleMessage(message(MqttHeaders.QOS, 3)))
			.withMessageContaining("QoS must be 0, 1 or 2");
		assertThat(this.published.calls).isEmpty();
	}

	@Test
	void aFailedPublishIsRaised() {
		MqttTemplateMessageHandler handler = handler("b");
		QueueChannel failures = new QueueChannel();
		handler.setFailureChannel(failures);
		handler.afterPropertiesSet();
		IllegalStateException cause = new IllegalStateException("refused");
		this.published.answer = CompletableFuture.failedFuture(cause);
		Message<String> message = new GenericMessage<>("hello");
		assertThatExceptionOfType(MessageHandlingException.class).isThrownBy(() -> handler.handleMessage(message))
			.withMessageContaining("'b'")
			.withCause(cause)
			.satisfies((failure) -> assertThat(failure.getFailedMessage()).isSameAs(message));
		assertThat(failures.receive(0)).isNull();
	}

	@Test
	void whatIsConfirmedGoesToTheSuccessChannel() {
		MqttTemplateMessageHandler handler = handler("b");
		QueueChannel confirmed = new QueueChannel();
		handler.setSuccessChannel(confirmed);
		handler.afterPropertiesSet();
		handler.handleMessage(message("mine", "kept"));
		Message<?> message = confirmed.receive(0);
		assertThat(message).isNotNull();
		assertThat(message.getHeaders()).containsEntry("mine", "kept")
			.containsEntry(MqttTemplateMessageHandler.PUBLISH_RESULT, Published.DONE);
	}

	@Test
	void asynchronouslyNobodyWaits() {
		MqttTemplateMessageHandler handler = handler("b");
		QueueChannel confirmed = new QueueChannel();
		QueueChannel failures = new QueueChannel();
		handler.setAsync(true);
		handler.setSuccessChannel(confirmed);
		handler.setFailureChannel(failures);
		handler.afterPropertiesSet();
		CompletableFuture<PublishResult> first = new CompletableFuture<>();
		this.published.answer = first;
		Message<String> message = new GenericMessage<>("hello");
		handler.handleMessage(message);
		assertThat(confirmed.receive(0)).isNull();
		first.complete(Published.DONE);
		assertThat(confirmed.receive(0)).isNotNull();
		IllegalStateException cause = new IllegalStateException("refused");
		this.published.answer = CompletableFuture.failedFuture(cause);
		handler.handleMessage(message);
		assertThat(failures.receive(0)).isInstanceOfSatisfying(ErrorMessage.class, (failure) -> {
			assertThat(failure.getOriginalMessage()).isSameAs(message);
			assertThat(failure.getPayload()).isInstanceOf(MessageHandlingException.class).hasCause(cause);
		});
	}

	@Test
	void withoutAFailureChannelAnAsynchronousFailureIsLoggedWithoutThePayload(CapturedOutput output) {
		MqttTemplateMessageHandler handler = handler("b");
		handler.setAsync(true);
		handler.setBeanName("publishing");
		handler.afterPropertiesSet();
		this.published.answer = CompletableFuture.failedFuture(new IllegalStateException("refused"));
		handler.handleMessage(new GenericMessage<>("secret"));
		assertThat(output).contains("The publish to 'b' failed").contains("publishing").doesNotContain("secret");
	}

	@Configuration(proxyBeanMethods = false)
	@EnableIntegration
	static class Integration {

	}

	private record Call(String topic, @Nullable Object payload, PublishOptions options) {
	}

	/**
	 * Notes what is to be published.
	 */
	private static final class Published implements MqttOperations {

		private static final PublishResult DONE = new PublishResult("b", 1, 0, null);

		private final List<Call> calls = new ArrayList<>();

		private CompletableFuture<PublishResult> answer = CompletableFuture.completedFuture(DONE);

		@Override
		public CompletableFuture<PublishResult> publish(String topic, @Nullable Object payload,
				PublishOptions options) {
			this.calls.add(new Call(topic, payload, options));
			return this.answer;
		}

		@Override
		public DurablePublish publishDurably(String topic, @Nullable Object payload, PublishOptions options) {
			return new DurablePublish(CompletableFuture.completedFuture(null), publish(topic, payload, options));
		}

		@Override
		public <T> CompletableFuture<T> request(String topic, @Nullable Object payload,
				ParameterizedTypeReference<T> responseType, PublishOptions options) {
			throw new UnsupportedOperationException();
		}

	}

}
