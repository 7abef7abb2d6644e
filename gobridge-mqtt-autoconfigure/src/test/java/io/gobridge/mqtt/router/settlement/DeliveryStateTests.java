package io.gobridge.mqtt.router.settlement;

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
		// The diagram leaves out the moves to SETTLING and WITHDRAWN, which the text
		// below it describes.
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
		assertThat(progress.revoke()).isEqualTo(OPEN.contains(from) || from == DeliveryState.LEFT);
		assertThat(progress.moveTo(DeliveryState.SETTLING)).isFalse();
	}

	@Test
	void aRolledBackSharedTransactionUsesUpNoAttempt() {
		DeliveryProgress progress = new DeliveryProgress();
		progress.beginAttempt();
		progress.moveTo(DeliveryState.AWAITS_COMMIT);
		assertThat(progress.isBlank()).isFalse();

		progress.undoAttempt();

		assertThat(progress.state()).isEqualTo(DeliveryState.QUEUED);
		assertThat(progress.attempts()).isZero();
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
