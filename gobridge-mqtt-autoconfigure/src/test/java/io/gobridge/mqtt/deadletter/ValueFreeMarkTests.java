package io.gobridge.mqtt.deadletter;

import java.time.Instant;
import java.util.List;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.runtime.ValueFreeText;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests which dead letters are marked as value-free: their exception message is known to
 * quote no message data, and so need not be masked.
 */
class ValueFreeMarkTests {

	private static final String TEXT = "The payload cannot be converted";

	private final DeadLetter converted = letter(DeadLetterCode.CONVERSION_FAILED)
		.exception(ValueFreeText.mark(new MqttConversionException(TEXT)))
		.build();

	@Test
	void survivesStoringAndRenaming() {
		DeadLetter stored = DeadLetterCodec.decode(this.converted.id(), DeadLetterCodec.encode(this.converted));
		assertThat(stored.reassign("other", "route").metadata().hasValueFreeMessage()).isTrue();
	}

	@Test
	void theSameClassAndTextFromAnApplicationProveNothing() {
		assertThat(isValueFree(letter(DeadLetterCode.CONVERSION_FAILED).exception(new MqttConversionException(TEXT))))
			.isFalse();
	}

	@Test
	void aRecordOfAnEarlierVersionHasNoMark() {
		String earlierId = this.converted.id().substring(0, 28);
		DeadLetter earlier = DeadLetterCodec.decode(earlierId, DeadLetterCodec.encode(this.converted));
		assertThat(earlier.metadata().hasValueFreeMessage()).isFalse();
	}

	@Test
	void isVoidOnceTheTextIsReplaced() {
		DeadLetter again = this.converted.failedAgain(DeadLetterCode.CONVERSION_FAILED,
				new MqttConversionException("sesame"), null, Instant.EPOCH);
		assertThat(again.metadata().hasValueFreeMessage()).isFalse();
	}

	@Test
	void onlyTheEngineGivesSomeReasons() {
		assertThat(isValueFree(letter(DeadLetterCode.MALFORMED).reason("PUBLISH with QoS 3"))).isTrue();
		assertThat(isValueFree(letter(DeadLetterCode.PROCESS_CRASHED).reason("the process crashed"))).isTrue();
		assertThat(isValueFree(letter(DeadLetterCode.SKIPPED).reason("an operator has skipped it"))).isTrue();
		assertThat(isValueFree(letter(DeadLetterCode.REJECTED).reason("sesame"))).isFalse();
	}

	@Test
	void aRefusalIsShownUnlessTheBrokerOrAHandlerHadASay() {
		MqttPublishException refusal = MqttPublishException.refused("t", 0x87, null);
		assertThat(isValueFree(letter(DeadLetterCode.PUBLISH_REFUSED).exception(refusal))).isTrue();
		assertThat(isValueFree(letter(DeadLetterCode.HANDLER_FAILED).exception(refusal))).isFalse();
		assertThat(isValueFree(
				letter(DeadLetterCode.PUBLISH_REFUSED).exception(MqttPublishException.refused("t", 0x99, "sesame"))))
			.isFalse();
	}

	private static boolean isValueFree(DeadLetter.Builder letter) {
		return letter.build().metadata().hasValueFreeMessage();
	}

	private static DeadLetter.Builder letter(DeadLetterCode code) {
		return DeadLetter.of(new StoredDelivery("t", new byte[0], 1, false, false, null, null, null, null, false,
				UserProperties.empty(), List.of(), "default", Instant.EPOCH), code, Instant.EPOCH);
	}

}
