package io.gobridge.mqtt.documentation;

import java.nio.file.Path;

import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a broker, a device that is connected to it, and a folder. */
abstract class DeviceFixture extends PresetFixture {

	@AutoClose
	final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	final TestClient device = TestClient.connect(this.broker.port());

	@TempDir
	Path folder;

}
