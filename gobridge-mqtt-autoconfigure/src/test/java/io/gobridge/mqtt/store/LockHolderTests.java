package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.io.ClassPathResource;

import static org.assertj.core.api.Assertions.assertThat;

class LockHolderTests {

	private static final StoreOwner OWNER = new StoreOwner("Zähler 1", Set.of("meters", "a\nend"));

	@Test
	void format1NamesOnlyTheProcess() throws IOException {
		LockHolder holder = LockHolder.decode(fixture(1));
		assertThat(holder).hasToString("process 4711");
		assertThat(holder.isStrangerTo(OWNER)).isFalse();
	}

	@Test
	void format2NamesTheOwner() throws IOException {
		assertThat(LockHolder.decode(fixture(2))).isEqualTo(new LockHolder("process 4711", 2, OWNER));
		assertThat(LockHolder.encode(4711, OWNER)).asString(StandardCharsets.US_ASCII).isEqualTo(fixture(2));
	}

	@Test
	void readerOfFormat1FindsTheProcessInFormat2() throws IOException {
		assertThat(fixture(2).substring(0, 20).strip()).isEqualTo("4711");
	}

	@Test
	void fileThatIsBeingWrittenNamesNoStranger() throws IOException {
		String whole = fixture(2);
		for (int length = 0; length < whole.length(); length++) {
			assertThat(LockHolder.decode(whole.substring(0, length)).isStrangerTo(OWNER)).isFalse();
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "\0\0\0\0", "text", "1\nformat=x", "1\nformat=2\napplication=%\nend" })
	void damagedFileNamesNobody(String content) {
		assertThat(LockHolder.decode(content)).isEqualTo(LockHolder.UNKNOWN);
	}

	@Test
	void laterFormatIsAStranger() throws IOException {
		LockHolder holder = LockHolder.decode(fixture(2).replace("format=2", "format=3"));
		assertThat(holder.isStrangerTo(OWNER)).isTrue();
		assertThat(holder.toString()).contains("a later version");
	}

	@Test
	void successorMayAddSessionsButMustContinueAll() {
		LockHolder holder = new LockHolder("process 1", 2, new StoreOwner("meters", Set.of("a", "b")));
		assertThat(holder.isStrangerTo(new StoreOwner("meters", Set.of("a", "b", "c")))).isFalse();
		assertThat(holder.isStrangerTo(new StoreOwner("meters", Set.of("a", "c")))).isTrue();
		assertThat(holder.isStrangerTo(new StoreOwner("billing", Set.of("a", "b")))).isTrue();
	}

	private static String fixture(int format) throws IOException {
		return new ClassPathResource("released-data/lock-" + format + "/gobridge.lock")
			.getContentAsString(StandardCharsets.US_ASCII);
	}

}
