package io.gobridge.mqtt.deduplication;

import java.lang.reflect.Type;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

import javax.sql.DataSource;

import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.TestDelivery;
import io.gobridge.mqtt.route.TransactionalHandler;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.route.method.Settled;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.cbor.CBORMapper;

import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.ResolvableType;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Messages whose de-duplication key is a value that a release read differently. That
 * release stored their keys in {@code released-data}, so the cases must not change.
 */
final class RereadKeys {

	private static final String OFFSET = "'2026-03-01T20:48:29-05:00'";

	/** The stored keys of these messages are the same as in the release. */
	static final List<Case> TIMES = List
		.of(new Case("seconds", Times.class, "payload.instant", "{'instant':1772359200}"),
				new Case("millis", Times.class, "payload.instant", "{'instant':1772359200123}"),
				new Case("micros", Times.class, "payload.instant", "{'instant':1772359200123456}"),
				new Case("quoted-millis", Times.class, "payload.instant", "{'instant':'1772359200123'}"),
				new Case("date-seconds", Times.class, "payload.date", "{'date':1772359200}"),
				new Case("date-millis", Times.class, "payload.date", "{'date':1772359200123}"),
				new Case("offset", Times.class, "payload.offset", "{'offset':" + OFFSET + "}"),
				new Case("offset-with-space", Times.class, "payload.offset", "{'offset':'2026-03-01 20:48:29-05:00'}"),
				new Case("offset-millis", Times.class, "payload.offset", "{'offset':1772359200123}"),
				new Case("zoned", Times.class, "payload.zoned", "{'zoned':" + OFFSET + "}"),
				new Case("region", Times.class, "payload.zoned",
						"{'zoned':'2026-03-01T20:48:29+01:00[Europe/Berlin]'}"),
				new Case("parts", Times.class, "{payload.id, payload.instant}", "{'id':7,'instant':1772359200123}"),
				new Case("setter", Counted.class, "payload.at", "{'at':1772359200123}"),
				new Case("generic", generic(Envelope.class, Instant.class), "payload.data", "{'data':1772359200123}"),
				new Case("nested", generic(Envelope.class, Times.class), "payload.data.offset",
						"{'data':{'offset':" + OFFSET + "}}"),
				new Case("object", generic(Envelope.class, Header.class), "payload.data",
						"{'data':{'id':7,'at':1772359200123}}"),
				new Case("list", generic(List.class, Times.class), "payload[0].instant", "[{'instant':1772359200123}]"),
				new Case("map", generic(Map.class, String.class, Instant.class), "payload['at']",
						"{'at':1772359200123}"),
				new Case("bare", Instant.class, "payload", "1772359200123"),
				new Case("bare-offset", OffsetDateTime.class, "payload", "2026-03-01T20:48:29-05:00"),
				new Case("batch-millis", Times.class, "payload.instant", "{'instant':1772359200123}"),
				new Case("batch-offset", Times.class, "payload.offset", "{'offset':" + OFFSET + "}"),
				new Case("cbor-millis", Times.class, "payload.instant", "{'instant':1772359200123}"),
				new Case("other-member", Times.class, "payload.id", "{'id':7,'instant':1772359200123}"));

	/** The release left {@code seq} at 0. */
	static final Case INEXACT = new Case("inexact", Counted.class, "payload.seq", "{'Seq':7}");

	/** Messages of 1f792a52, which filled a property from any name with its letters. */
	static final List<Case> NAMES = List.of(new Case("renamed", Counted.class, "payload.seq", "{'SEQ':7}"),
			new Case("trailing", MaybeCounted.class, "payload.seq", "{'seq_':7}"),
			new Case("batch-trailing", Times.class, "{payload.id, payload.instant}",
					"{'id':7,'instant_':1772359200123}"),
			new Case("cbor-trailing", Times.class, "payload.instant", "{'Id':7,'instant-':1772359200123}"),
			new Case("one-element", generic(List.class, Times.class), "payload[0].id", "{'id':7}"));

	private RereadKeys() {
	}

	private static Type generic(Class<?> type, Class<?>... arguments) {
		return ResolvableType.forClassWithGenerics(type, arguments).getType();
	}

	/** The stored keys, each as its hash and the hash of its payload. */
	static List<String> rows(DataSource database) {
		return new JdbcTemplate(database).query("select * from GOBRIDGE_MESSAGE_KEY", (row,
				index) -> HexFormat.of().formatHex(row.getBytes(1)) + "," + HexFormat.of().formatHex(row.getBytes(2)));
	}

	/** A route and its message. The id may begin with {@code batch} or {@code cbor}. */
	record Case(String id, Type type, String key, String payload) {

		void register(KeyedRoutes routes, List<Object> handled) {
			MqttRouteDefinitionBuilder route = KeyedRoutes.route(this.id).deduplicateBy(this.key);
			routes.register(this.id.startsWith("batch")
					? route.batchHandler((Class<?>) this.type, (values, contexts) -> handled.addAll(values))
					: route.handler(ParameterizedTypeReference.forType(this.type),
							(value, context) -> handled.add(value)));
		}

		Verdict send(KeyedRoutes routes) throws Exception {
			return send(routes, this.payload);
		}

		Verdict send(KeyedRoutes routes, String payload) throws Exception {
			String json = payload.replace('\'', '"');
			TestDelivery delivery = TestDelivery.of("a", json);
			if (this.id.startsWith("cbor")) {
				delivery = new TestDelivery("a",
						CBORMapper.shared().writeValueAsBytes(JsonMapper.shared().readTree(json)), "application/cbor",
						null, null, null, delivery.userProperties());
			}
			TransactionalHandler handler = routes.deduplicator(this.id);
			return handler.handle(List.of(handler.read(delivery, Settled.INSTANCE)), false).verdicts().get(0);
		}

	}

	record Times(Long id, Instant instant, Date date, OffsetDateTime offset, ZonedDateTime zoned) {
	}

	record Envelope<T>(T data) {
	}

	record Header(long id, Instant at) {
	}

	/** Beside {@code seq_}, a primitive would refuse the message. */
	record MaybeCounted(Long seq) {
	}

	static class Counted {

		private long seq;

		private Instant at;

		public long getSeq() {
			return this.seq;
		}

		public void setSeq(long seq) {
			this.seq = seq;
		}

		public Instant getAt() {
			return this.at;
		}

		public void setAt(Instant at) {
			this.at = at;
		}

	}

}
