package io.gobridge.mqtt.store;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link ContainerLayer}.
 */
class ContainerLayerTests {

	private static final List<String> MACHINE = List.of("27 1 254:0 / / rw,relatime - ext4 /dev/vda rw",
			"30 27 0:30 / /var/lib/docker/overlay2/a/merged rw - overlay overlay rw");

	/**
	 * A pod with a volume for /data, one with a space in its name, and a mount over a
	 * mount.
	 */
	private static final List<String> POD = List.of(
			"1052 845 0:246 / / rw,relatime master:375 - overlay overlay rw,lowerdir=/l/A:/l/B,upperdir=/u,workdir=/w",
			"1053 1052 0:249 / /proc rw,nosuid - proc proc rw",
			"1070 1052 259:3 /pods/1/volumes/data /data rw,relatime - ext4 /dev/nvme1n1 rw",
			"1071 1052 259:3 /pods/1/volumes/my /my\\040data rw - ext4 /dev/nvme1n1 rw",
			"1072 1070 0:251 / /data rw - xfs /dev/sdb rw");

	@ParameterizedTest
	@CsvSource({ "/app/.gobridge, true", "/database, true", "/data, false", "/data/.gobridge, false",
			"/my data/.gobridge, false" })
	void aStoreOfAPodNeedsAVolume(Path store, boolean held) {
		assertThat(ContainerLayer.holds(store, POD)).isEqualTo(held);
		assertThat(ContainerLayer.holds(store, MACHINE)).isFalse();
	}

}
