package io.gobridge.mqtt.route;

import java.math.BigDecimal;
import java.text.ParseException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.annotation.Bean;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.convert.converter.ConverterFactory;
import org.springframework.format.AnnotationFormatterFactory;
import org.springframework.format.Formatter;
import org.springframework.format.Parser;
import org.springframework.format.Printer;
import org.springframework.format.annotation.DateTimeFormat;
import org.springframework.format.annotation.NumberFormat;
import org.springframework.format.number.NumberFormatAnnotationFormatterFactory;
import org.springframework.format.number.NumberStyleFormatter;
import org.springframework.format.support.DefaultFormattingConversionService;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.util.function.SingletonSupplier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that an application's formatters for German web forms do not change how routes
 * read numbers, times and enums. Otherwise "21.5" would become 215.
 */
class FormatterTests {

	private static final BigDecimal VALUE = new BigDecimal("21.5");

	private static final Instant TIME = Instant.parse("2026-01-05T10:00:00Z");

	private static final LocalDate DAY = LocalDate.of(2026, 1, 5);

	private final Handlers handlers = new Handlers();

	@AfterAll
	static void stop() {
		for (Forms forms : Forms.values()) {
			forms.application().close();
		}
	}

	@ParameterizedTest
	@EnumSource
	void payloadsOfJdkTypesAndEnumsIgnoreFormatters(Forms forms) throws Exception {
		PayloadApplication application = forms.application();
		assertThat(application.readAll(BigDecimal.class, payload("21.5"), payload("+21.5"), payload("\"21.5\""),
				payload("21.5\0").withContentType("text/plain")))
			.containsOnly(VALUE);
		assertThat(application.readAll(double.class, payload("21.5"), payload("+21.5"))).containsOnly(21.5);
		assertThat(application.read(Power.class, payload("ON"))).isEqualTo(Power.ON);
		assertThat(application.read(Instant.class, payload(TIME.toString()))).isEqualTo(TIME);
		assertThat(application.read(LocalDate.class, payload("2026-01-05"))).isEqualTo(DAY);
	}

	@ParameterizedTest
	@EnumSource
	void everyKindOfPayloadParameterIgnoresFormatters(Forms forms) throws Exception {
		assertThat(call(forms, "message", payload("21.5"))).isEqualTo(VALUE);
		assertThat(call(forms, "optional", payload("21.5"))).isEqualTo(Optional.of(VALUE));
		forms.application()
			.route((route) -> route.batchSize(2).handler(this.handlers, "batch"))
			.handle(payload("21.5"), new TestAcknowledgment());
		assertThat(this.handlers.value).isEqualTo(List.of(VALUE));
	}

	@ParameterizedTest
	@EnumSource
	void variablesUserPropertiesAndHeadersIgnoreFormatters(Forms forms) throws Exception {
		TestDelivery delivery = variable("21.5").with("limit", "21.5").with("limits", "21.5").with("limits", "21.5");
		assertThat(call(forms, "named", delivery)).isEqualTo(List.of(VALUE, 21.5, VALUE, VALUE));
		assertThat(call(forms, "elements", delivery)).isEqualTo(
				List.of(Optional.of(VALUE), List.of(VALUE), List.of(VALUE), Optional.of(VALUE), List.of(VALUE, VALUE)));
		assertThat(call(forms, "power", variable("ON"))).isEqualTo(Power.ON);
		assertThat(call(forms, "day", variable("2026-01-05"))).isEqualTo(DAY);
		assertThat(call(forms, "qos", delivery)).isEqualTo("1");
		forms.application()
			.route((route) -> route.handler(byte[].class,
					(payload, context) -> this.handlers.value = context.topicVariable("id", BigDecimal.class)))
			.handle(delivery, new TestAcknowledgment());
		assertThat(this.handlers.value).isEqualTo(VALUE);
	}

	@ParameterizedTest
	@EnumSource
	void whatOnlyAFormatterWouldReadIsRefused(Forms forms) {
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> forms.application().read(BigDecimal.class, payload("21,5")));
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> forms.application().read(Power.class, payload("an")));
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> call(forms, "count", variable("21.5")));
		assertThatExceptionOfType(MqttConversionException.class).isThrownBy(() -> call(forms, "power", variable("an")));
	}

	@ParameterizedTest
	@EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "MVC_CONVERSION_SERVICE")
	void formattersReadTheTypesOfTheApplication(Forms forms) throws Exception {
		assertThat(forms.application().readAll(Room.class, payload("12"), payload("\"12\"")))
			.containsOnly(new Room("Raum", 12));
		assertThat(call(forms, "room", variable("12"))).isEqualTo(new Room("Raum", 12));
	}

	@ParameterizedTest
	@EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "MVC_CONVERSION_SERVICE")
	void convertersStillReadJdkTypes(Forms forms) throws Exception {
		assertThat(forms.application().read(Boolean.class, payload("0"))).isEqualTo(true);
	}

	@ParameterizedTest
	@EnumSource
	void theFormatOfAParameterApplies(Forms forms) throws Exception {
		assertThat(call(forms, "annotated", variable("20260105"))).isEqualTo(DAY);
	}

	@Test
	void theDateFormatOfTheConversionServiceAppliesToVariables() throws Exception {
		assertThat(call(Forms.CONVERSION_SERVICE, "day", variable("05.01.2026"))).isEqualTo(DAY);
	}

	@Test
	void aFormatterOfElementsReadsNoArrayPayload() {
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> Forms.CONVERSION_SERVICE.application().read(Room[].class, payload("12,13")));
	}

	@Test
	void aFormatterHidesNoConverterFactory() throws Exception {
		try (PayloadApplication application = new PayloadApplication(List.of(Beans.class, EnumCodes.class))) {
			assertThat(application.read(Power.class, payload("1"))).isEqualTo(Power.ON);
		}
	}

	@Test
	void aConverterCountsWhateverItsTextSays() throws Exception {
		try (PayloadApplication application = new PayloadApplication(List.of(DescribedConverter.class))) {
			assertThat(application.read(Power.class, payload("1"))).isEqualTo(Power.ON);
		}
	}

	private Object call(Forms forms, String method, TestDelivery delivery) throws Exception {
		forms.application()
			.route((route) -> route.handler(this.handlers, method))
			.handle(delivery, new TestAcknowledgment());
		return this.handlers.value;
	}

	private static TestDelivery payload(String text) {
		return TestDelivery.of("dev/7/state", text);
	}

	private static TestDelivery variable(String text) {
		return TestDelivery.of("dev/" + text + "/state", "");
	}

	private static BigDecimal german(String text) {
		return new BigDecimal(text.replace(".", "").replace(',', '.'));
	}

	/** The ways in which an application can register its formatters. */
	enum Forms {

		BEANS(Beans.class), CONVERSION_SERVICE(OwnService.class), CONVERSION_SERVICE_OF_BEANS(ServiceOfBeans.class),
		MVC_CONVERSION_SERVICE(MvcService.class);

		private final SingletonSupplier<PayloadApplication> application;

		Forms(Class<?> configuration) {
			this.application = SingletonSupplier.of(() -> new PayloadApplication(List.of(configuration)));
		}

		PayloadApplication application() {
			return this.application.obtain();
		}

	}

	interface Coded {

	}

	enum Power implements Coded {

		ON, OFF

	}

	record Room(String kind, int number) {
	}

	static class Handlers {

		private Object value = "none";

		void message(Message<BigDecimal> message) {
			this.value = message.getPayload();
		}

		void optional(Optional<BigDecimal> payload) {
			this.value = payload;
		}

		void batch(List<BigDecimal> payloads) {
			this.value = payloads;
		}

		void named(@TopicVariable BigDecimal id, @TopicVariable("id") double primitive, @UserProperty BigDecimal limit,
				@Header("limit") BigDecimal header) {
			this.value = List.of(id, primitive, limit, header);
		}

		void elements(@TopicVariable Optional<BigDecimal> id, @TopicVariable("id") List<BigDecimal> list,
				@TopicVariable("id") BigDecimal[] array, @Header Optional<BigDecimal> limit,
				@Header BigDecimal[] limits) {
			this.value = List.of(id, list, Arrays.asList(array), limit, Arrays.asList(limits));
		}

		void count(@TopicVariable int id) {
			this.value = id;
		}

		void power(@TopicVariable Power id) {
			this.value = id;
		}

		void day(@TopicVariable LocalDate id) {
			this.value = id;
		}

		void annotated(@TopicVariable @DateTimeFormat(pattern = "yyyyMMdd") LocalDate id) {
			this.value = id;
		}

		void room(@TopicVariable Room id) {
			this.value = id;
		}

		void qos(@Header(MqttMessageHeaders.QOS) String qos) {
			this.value = qos;
		}

	}

	static class GermanDecimals implements Formatter<BigDecimal> {

		@Override
		public BigDecimal parse(String text, Locale locale) {
			return german(text);
		}

		@Override
		public String print(BigDecimal value, Locale locale) {
			return value.toString().replace('.', ',');
		}

	}

	/** A generic formatter, whose target type cannot be resolved from its class. */
	record Field<T>(Function<String, T> parser) implements Formatter<T> {

		@Override
		public T parse(String text, Locale locale) {
			return this.parser.apply(text);
		}

		@Override
		public String print(T value, Locale locale) {
			return value + ",00";
		}

	}

	static class Beans {

		@Bean
		GermanDecimals decimals() {
			return new GermanDecimals();
		}

		@Bean
		Parser<Double> doubles() {
			return (text, locale) -> german(text).doubleValue();
		}

		@Bean
		Formatter<Integer> integers() {
			return new Field<>((text) -> german(text).intValue());
		}

		@Bean
		Printer<Integer> printedIntegers() {
			return (value, locale) -> value + ",00";
		}

		@Bean
		Formatter<Power> powers() {
			return new Field<>((text) -> text.equals("an") ? Power.ON : Power.OFF);
		}

		@Bean
		Formatter<Instant> instants() {
			return new Field<>((text) -> Instant.parse(text).minusSeconds(3600));
		}

		@Bean
		Formatter<LocalDate> days() {
			return new Field<>((text) -> LocalDate.parse(text, DateTimeFormatter.ofPattern("dd.MM.yyyy")));
		}

		@Bean
		Formatter<Room> rooms() {
			return new Field<>((text) -> new Room("Raum", Integer.parseInt(text)));
		}

		@Bean
		AnnotationFormatterFactory<NumberFormat> annotations() {
			return new NumberFormatAnnotationFormatterFactory() {

				@Override
				public Set<Class<?>> getFieldTypes() {
					return Set.of(BigDecimal.class);
				}

				@Override
				public Parser<Number> getParser(NumberFormat annotation, Class<?> type) {
					return (text, locale) -> german(text);
				}

			};
		}

		@Bean
		Converter<String, Boolean> activeLow() {
			return "0"::equals;
		}

	}

	static class OwnService {

		@Bean
		static DefaultFormattingConversionService conversionService() {
			Beans beans = new Beans();
			DefaultFormattingConversionService service = new DefaultFormattingConversionService();
			service.addFormatter(beans.decimals());
			service.addFormatterForFieldType(Double.class, new NumberStyleFormatter() {

				@Override
				public Number parse(String text, Locale locale) throws ParseException {
					return super.parse(text, Locale.GERMANY);
				}

			});
			service.addFormatterForFieldType(Integer.class, beans.integers());
			service.addFormatterForFieldType(Power.class, beans.powers());
			service.addFormatterForFieldType(Instant.class, beans.instants());
			service.addFormatterForFieldType(LocalDate.class, beans.days());
			service.addFormatterForFieldType(Room.class, beans.rooms());
			service.addConverter(String.class, Boolean.class, beans.activeLow());
			return service;
		}

	}

	static class ServiceOfBeans extends Beans {

		@Bean
		static ConversionService conversionService(ListableBeanFactory beanFactory) {
			ApplicationConversionService service = new ApplicationConversionService();
			ApplicationConversionService.addBeans(service, beanFactory);
			return service;
		}

	}

	static class MvcService {

		@Bean
		static ConversionService mvcConversionService() {
			return OwnService.conversionService();
		}

	}

	static class EnumCodes implements ConverterFactory<String, Coded> {

		@Override
		public <T extends Coded> Converter<String, T> getConverter(Class<T> type) {
			return (text) -> type.getEnumConstants()[Integer.parseInt(text) - 1];
		}

	}

	static class DescribedConverter {

		@Bean
		static ConversionService conversionService() {
			DefaultFormattingConversionService service = new DefaultFormattingConversionService();
			service.addConverter(new Switch(ConversionService.class));
			return service;
		}

	}

	/**
	 * An application's converter whose {@code toString()} names a Spring class. It must
	 * not be mistaken for one of Spring's converters.
	 */
	record Switch(Class<?> owner) implements Converter<String, Power> {

		@Override
		public Power convert(String text) {
			return text.equals("1") ? Power.ON : Power.OFF;
		}

	}

}
