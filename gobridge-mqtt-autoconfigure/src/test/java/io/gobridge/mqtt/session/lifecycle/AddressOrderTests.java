package io.gobridge.mqtt.session.lifecycle;

import java.net.URI;
import java.util.List;

import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.SessionMode;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the order in which a session dials its addresses. */
class AddressOrderTests {

	private static final Disconnection SILENT = new Disconnection(Disconnection.Kind.KEEP_ALIVE_TIMEOUT, -1, "silent",
			null);

	private final SessionFixture fixture = new SessionFixture((settings) -> settings.mode(SessionMode.EPHEMERAL)
		.addresses("mqtt://a:1883", "mqtt://b:1883", "mqtt://c:1883"));

	@Test
	void aSilentAddressComesLastAndTheOthersKeepTheirOrder() {
		this.fixture.start();
		this.fixture.end(ScriptedConnector.unreachable());
		this.fixture.accept(false);
		redialAfter(SILENT);
		this.fixture.end(ScriptedConnector.unreachable());
		this.fixture.end(ScriptedConnector.unreachable());
		assertThat(dialled()).containsExactly("a", "b", "a", "c", "b");
	}

	@Test
	void aSilentAddressStaysLastUntilTheSessionHasConnectedAgain() {
		this.fixture.connected();
		redialAfter(SILENT);
		this.fixture.end(ScriptedConnector.unreachable());
		this.fixture.end(ScriptedConnector.unreachable());
		redialAfter(ScriptedConnector.unreachable());
		this.fixture.accept(false);
		redialAfter(ScriptedConnector.lost());
		assertThat(dialled()).containsExactly("a", "b", "c", "a", "b", "a");
	}

	@Test
	void anAttemptThatWeGaveUpIsRepeatedAtItsAddressAfterADelay() {
		this.fixture.start();
		this.fixture.end(ScriptedConnector.unreachable());
		this.fixture.end(new Disconnection(Disconnection.Kind.CLOSED, -1, "given up", null));
		assertThat(dialled()).containsExactly("a", "b");
		this.fixture.advance(this.fixture.delay());
		assertThat(dialled()).containsExactly("a", "b", "b");
	}

	@Test
	void anAddressThatTheOtherConnectionFoundSilentComesLastUntilItAnswers() {
		SessionFixture other = new SessionFixture(
				(settings) -> settings.mode(SessionMode.EPHEMERAL).addresses("mqtt://a:1883"));
		other.handle.shareSilentAddresses(this.fixture.handle);
		other.connected().end(SILENT);
		this.fixture.start();
		this.fixture.end(ScriptedConnector.unreachable());
		this.fixture.end(ScriptedConnector.unreachable());
		this.fixture.accept(false);
		redialAfter(ScriptedConnector.lost());
		assertThat(dialled()).containsExactly("b", "c", "a", "a");
	}

	private void redialAfter(Disconnection reason) {
		this.fixture.end(reason);
		this.fixture.advance(this.fixture.delay());
	}

	private List<String> dialled() {
		return this.fixture.connector.dials()
			.stream()
			.map((dial) -> URI.create(dial.request().uri()).getHost())
			.toList();
	}

}
