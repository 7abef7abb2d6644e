package io.gobridge.mqtt.broker;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Locale;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.AnnotationConsumer;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Runs a test class, whose constructor takes a {@link BrokerKind}, on several brokers.
 * {@code -Dbrokers=rabbitmq,moquette} chooses them, and {@code -Dbrokers=all} means each
 * there is. The profile {@code other-brokers} selects its tag, to run it on the further
 * brokers alone.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ParameterizedClass(name = "{0}", allowZeroInvocations = true)
@Tag("matrix")
@ArgumentsSource(BrokerMatrix.Chosen.class)
public @interface BrokerMatrix {

	/**
	 * The brokers that every build tries.
	 * @return the brokers
	 */
	BrokerKind[] value();

	/**
	 * The brokers that the profile {@code full} adds.
	 * @return the brokers
	 */
	BrokerKind[] full() default {};

	/**
	 * Reads the choice.
	 */
	final class Chosen implements ArgumentsProvider, AnnotationConsumer<BrokerMatrix> {

		private BrokerMatrix matrix;

		@Override
		public void accept(BrokerMatrix matrix) {
			this.matrix = matrix;
		}

		@Override
		public Stream<? extends Arguments> provideArguments(ParameterDeclarations parameters,
				ExtensionContext context) {
			return choose(System.getProperty("brokers", "")).map(Arguments::of);
		}

		private Stream<BrokerKind> choose(String names) {
			return switch (names) {
				case "" -> ofProfile();
				case "all" -> Stream.of(BrokerKind.values());
				default -> Stream.of(names.split(",")).map((name) -> BrokerKind.valueOf(name.toUpperCase(Locale.ROOT)));
			};
		}

		private Stream<BrokerKind> ofProfile() {
			return switch (System.getProperty("test.brokers", "usual")) {
				case "further" -> Stream.of(this.matrix.full());
				case "both" -> Stream.concat(Stream.of(this.matrix.value()), Stream.of(this.matrix.full()));
				default -> Stream.of(this.matrix.value());
			};
		}

	}

}
