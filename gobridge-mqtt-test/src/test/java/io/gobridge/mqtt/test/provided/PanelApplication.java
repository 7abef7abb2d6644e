package io.gobridge.mqtt.test.provided;

import java.util.Map;

import org.springframework.boot.autoconfigure.SpringBootApplication;

/**
 * An application whose routes all come from a topology provider that component scanning
 * finds.
 */
@SpringBootApplication
class PanelApplication {

	interface Panels {

		Map<String, String> topics();

		void store(String panel, int watts);

	}

}
