package io.gobridge.mqtt.session;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.List;

import io.gobridge.mqtt.session.Disconnection.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the sentences for failures that a local server cannot cause. */
class ConnectionFailureTests {

	private static ConnectionFailure unreachable(Throwable cause) {
		return ConnectionFailure.of(new Disconnection(Kind.UNREACHABLE, -1, "whole text", cause));
	}

	@ParameterizedTest
	@EnumSource(mode = Mode.EXCLUDE, names = "INTERNAL")
	void eachFailureIsOneSentenceWithoutAPropertyOrAClass(ConnectionFailure failure) {
		assertThat(failure.sentence()).matches("[A-Z][^.=-]+\\.").doesNotContain("Exception", "Mqtt");
	}

	@Test
	void theFailuresOfANetworkAreToldApart() {
		assertThat(unreachable(new UnknownHostException("broker"))).isEqualTo(ConnectionFailure.UNKNOWN_HOST);
		assertThat(unreachable(new NoRouteToHostException())).isEqualTo(ConnectionFailure.UNREACHABLE);
		assertThat(unreachable(new SocketException("Network is unreachable"))).isEqualTo(ConnectionFailure.UNREACHABLE);
		assertThat(unreachable(new IOException("second address", new SocketTimeoutException())))
			.isEqualTo(ConnectionFailure.NO_ANSWER);
		assertThat(unreachable(new EOFException())).isEqualTo(ConnectionFailure.CLOSED_WITHOUT_ANSWER);
	}

	@Test
	void aFaultOfTheApplicationIsNotBlamedOnTheBroker() {
		assertThat(List.of(new SocketException("Too many open files"), new FileNotFoundException("/etc/keys"),
				new IllegalStateException()))
			.allMatch((cause) -> unreachable(cause) == ConnectionFailure.INTERNAL);
	}

	@Test
	void aStandbyShowsAnInternalErrorOfItsLeaderOnlyToOperators() {
		CustomerView standby = new CustomerView();
		standby.enable();
		String error = standby.fromLeader(String.valueOf(new CustomerView().forStandby("The database has failed")));
		assertThat(error).isEqualTo("The database has failed");
		SessionSnapshot full = new SessionSnapshot("s", SessionState.STANDBY, SessionMode.PERSISTENT, "client",
				"broker", Instant.EPOCH, 0, null, null, 0, 0, 0, error, List.of(), null, List.of());
		assertThat(standby.of(full, List.of()).lastError()).isEqualTo(CustomerView.WITHHELD);
		assertThat(standby.fromLeader(CustomerView.WITHHELD)).as("a sentence alone").isEqualTo(CustomerView.WITHHELD);
	}

}
