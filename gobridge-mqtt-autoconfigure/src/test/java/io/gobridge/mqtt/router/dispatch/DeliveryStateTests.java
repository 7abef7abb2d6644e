package io.gobridge.mqtt.router.dispatch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.gobridge.mqtt.router.dispatch.DeliveryProgress.Acknowledged;

import static org.assertj.core.api.Assertions.assertThat;

class DeliveryStateTests {

	private static final Set<DeliveryState> OPEN = EnumSet.range(DeliveryState.QUEUED, DeliveryState.WAITING);

	@ParameterizedTest
	@EnumSource
	void theMovesAreThoseOfTheArchitecturePage(DeliveryState from) throws IOException {
		Set<DeliveryState> documented = EnumSet.noneOf(DeliveryState.class);
		Pattern.compile(" " + from + " --> (\\w+)")
			.matcher(Files.readString(Path.of("../docs/architecture.md")))
			.results()
			.forEach((arrow) -> documented.add(DeliveryState.valueOf(arrow.group(1))));
		// The text below the diagram names these two.
		if (OPEN.contains(from)) {
			documented.add(DeliveryState.SETTLING);
		}
		if (from != DeliveryState.WITHDRAWN) {
			documented.add(DeliveryState.WITHDRAWN);
		}
		for (DeliveryState next : DeliveryState.values()) {
			DeliveryProgress progress = in(from);
			assertThat(progress.moveTo(next)).as("to %s", next).isEqualTo(documented.contains(next));
			assertThat(progress.state()).isEqualTo(documented.contains(next) ? next : from);
		}
	}

	@ParameterizedTest
	@EnumSource
	void anOperatorCannotRevokeWhatSomebodySettles(DeliveryState from) {
		DeliveryProgress progress = in(from);
		assertThat(progress.revoke()).isEqualTo(OPEN.contains(from));
		assertThat(progress.moveTo(DeliveryState.SETTLING)).isFalse();
	}

	@Test
	void anAttemptForgetsARollbackButNoOpenTransaction() {
		DeliveryProgress progress = in(DeliveryState.WAITING);
		progress.acknowledged(Acknowledged.DEFERRED);
		progress.beginAttempt();
		assertThat(progress.acknowledged()).isEqualTo(Acknowledged.DEFERRED);
		progress.acknowledged(Acknowledged.ROLLED_BACK);
		progress.beginAttempt();
		assertThat(progress.acknowledged()).isEqualTo(Acknowledged.NO);
	}

	@Test
	void aLateRollbackDoesNotUndoAnAcknowledgement() {
		DeliveryProgress progress = in(DeliveryState.SETTLED);
		progress.acknowledged(Acknowledged.YES);
		progress.acknowledged(Acknowledged.ROLLED_BACK);
		assertThat(progress.acknowledged()).isEqualTo(Acknowledged.YES);
	}

	private static DeliveryProgress in(DeliveryState state) {
		List<DeliveryState> path = switch (state) {
			case AWAITS_ACK, AWAITS_COMMIT -> List.of(DeliveryState.RUNNING, state);
			case SETTLED, LEFT -> List.of(DeliveryState.SETTLING, state);
			default -> List.of(state);
		};
		DeliveryProgress progress = new DeliveryProgress();
		path.forEach(progress::moveTo);
		assertThat(progress.state()).isEqualTo(state);
		return progress;
	}

}
