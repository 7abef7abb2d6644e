package io.gobridge.mqtt.route.json;

import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.util.concurrent.atomic.AtomicReferenceArray;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.function.SingletonSupplier;

/**
 * Reads small payloads with parsers that have read others before. To create a parser
 * costs more memory than all else that happens to a small message.
 * <p>
 * A used parser only gets objects and arrays in UTF-8, and its answer only counts if the
 * payload was exactly one of them. Everything else, and above all what is wrong with a
 * payload, is for Jackson to say, with a parser for this payload alone. So a deserializer
 * may see a payload twice. It can notice a used parser by the offsets of its tokens: they
 * count from the first payload of the parser.
 */
final class JsonParsers {

	/** Jackson looks at four bytes before it chooses a parser. */
	private static final int SHORTEST = 4;

	/** Less than Jackson reads at once, so that one read takes the whole payload. */
	private static final int LONGEST = 4096;

	/**
	 * What a parser reads before it is closed. Until then it remembers the names of all
	 * properties, and a publisher may invent new ones forever.
	 */
	private static final int BYTES = 128 * 1024;

	private static final int SLOTS = 16;

	private static final OutputStream NOWHERE = OutputStream.nullOutputStream();

	private final JsonMapper mapper;

	private final SingletonSupplier<JsonMapper> watchable;

	/** A thread takes a parser out while it reads, and puts it back afterwards. */
	private final AtomicReferenceArray<@Nullable UsedParser> slots = new AtomicReferenceArray<>(SLOTS);

	/**
	 * Creates the parsers of a mapper.
	 * @param mapper reads the payloads
	 */
	JsonParsers(JsonMapper mapper) {
		this.mapper = mapper;
		this.watchable = SingletonSupplier.of(() -> LossyNumbers.watchable(mapper));
	}

	/**
	 * Creates a reader. Jackson analyzes the type, which takes long.
	 * @param type the type to read
	 * @param owner who reads the payloads, as the subject of a log line
	 * @return reads payloads as this type
	 */
	TypeReader readerFor(Type type, String owner) {
		JsonFactory factory = this.mapper.tokenStreamFactory();
		// Others may read ahead or see to each payload
		boolean plain = factory.getClass() == JsonFactory.class && factory.getInputDecorator() == null;
		JsonMapper watchable = this.watchable.obtain();
		return new TypeReader(LossyNumbers.watch(watchable.readerFor(watchable.constructType(type)), owner), !plain);
	}

	private static boolean isSpace(byte b) {
		return b == ' ' || b == '\n' || b == '\r' || b == '\t';
	}

	/**
	 * Reads payloads as one type.
	 */
	final class TypeReader {

		private final ObjectReader reader;

		private final ObjectReader oneOfMany;

		/** A used parser only checks the length of a document when it reads on. */
		private final long allowed;

		/** Whether each payload needs a parser of its own. */
		private volatile boolean alone;

		private TypeReader(ObjectReader reader, boolean alone) {
			this.reader = reader;
			this.oneOfMany = reader.without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
			StreamReadConstraints limits = JsonParsers.this.mapper.tokenStreamFactory().streamReadConstraints();
			this.allowed = limits.hasMaxDocumentLength() ? limits.getMaxDocumentLength() : Long.MAX_VALUE;
			this.alone = alone;
		}

		/**
		 * Reads a payload.
		 * @param payload the bytes
		 * @return the value, which may be {@code null}
		 * @throws tools.jackson.core.JacksonException if the payload is not such a value
		 */
		@Nullable Object read(byte[] payload) {
			int length = (this.alone || payload.length > this.allowed) ? 0 : length(payload);
			if (length == 0) {
				return this.reader.readValue(payload);
			}
			int slot = (int) Thread.currentThread().getId() & (SLOTS - 1);
			UsedParser parser = JsonParsers.this.slots.getAndSet(slot, null);
			if (parser == null) {
				parser = new UsedParser(JsonParsers.this.mapper);
			}
			boolean first = parser.isNew();
			Object value = parser.read(this.oneOfMany, payload, length);
			JsonParsers.this.slots.set(slot, parser);
			if (value == null) {
				value = this.reader.readValue(payload);
				// Neither the payload nor others before it were to blame
				this.alone = first;
			}
			return value;
		}

		/** Without the space at the end, or 0 if it needs a parser of its own. */
		private static int length(byte[] payload) {
			int length = payload.length;
			while (length > 0 && isSpace(payload[length - 1])) {
				length--;
			}
			if (length < SHORTEST || length > LONGEST) {
				return 0;
			}
			byte last = payload[length - 1];
			return ((payload[0] == '{' && last == '}') || (payload[0] == '[' && last == ']')) ? length : 0;
		}

	}

	/**
	 * A parser to which all payloads are one stream, and what it knows of its mapper:
	 * only how to read tokens. A deserializer that has the parser itself read a value
	 * would share a context with other payloads.
	 */
	private static final class UsedParser extends ObjectReadContext.Base {

		private final JsonMapper mapper;

		private final Payloads payloads = new Payloads();

		private @Nullable JsonParser parser;

		private int bytes;

		private boolean askedForValues;

		UsedParser(JsonMapper mapper) {
			this.mapper = mapper;
		}

		boolean isNew() {
			return this.parser == null;
		}

		/**
		 * Reads a value if it is all there is.
		 * @return the value, or {@code null} if the payload is still to be read
		 */
		@Nullable Object read(ObjectReader reader, byte[] payload, int length) {
			this.payloads.next(payload, length);
			try {
				JsonParser parser = this.parser;
				if (parser == null) {
					parser = this.mapper.tokenStreamFactory().createParser(this, this.payloads);
					this.parser = parser;
				}
				Object value = reader.readValue(parser);
				boolean complete = this.payloads.available() == 0 && parser.releaseBuffered(NOWHERE) == 0
						&& parser.streamReadContext().inRoot();
				if (complete && !this.askedForValues) {
					this.bytes += length;
					if (this.bytes > BYTES) {
						close();
					}
					return value;
				}
			}
			catch (RuntimeException ex) {
				// The parser of this payload alone throws it again, with the right
				// position
			}
			close();
			return null;
		}

		private void close() {
			JsonParser parser = this.parser;
			this.parser = null;
			this.bytes = 0;
			this.askedForValues = false;
			if (parser != null) {
				parser.close();
			}
		}

		@Override
		public int getStreamReadFeatures(int defaults) {
			return this.mapper.deserializationConfig().getStreamReadFeatures();
		}

		@Override
		public int getFormatReadFeatures(int defaults) {
			return this.mapper.deserializationConfig().getFormatReadFeatures();
		}

		@Override
		public StreamReadConstraints streamReadConstraints() {
			return this.mapper.tokenStreamFactory().streamReadConstraints();
		}

		// The deserializer may catch the exception.
		@Override
		protected <T> T _reportUnsupportedOperation() {
			this.askedForValues = true;
			return super._reportUnsupportedOperation();
		}

	}

	/**
	 * One payload after the other.
	 */
	private static final class Payloads extends ByteArrayInputStream {

		Payloads() {
			super(new byte[0]);
		}

		void next(byte[] payload, int length) {
			this.buf = payload;
			this.pos = 0;
			this.count = length;
		}

	}

}
