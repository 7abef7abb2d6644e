package io.gobridge.mqtt.test.slice;

import org.springframework.stereotype.Component;

/**
 * A bean with supertypes but without routes.
 */
@Component
class Irrigation implements Runnable {

	@Override
	public void run() {
	}

}
