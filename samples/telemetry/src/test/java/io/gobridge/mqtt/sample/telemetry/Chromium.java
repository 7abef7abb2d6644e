package io.gobridge.mqtt.sample.telemetry;

import java.nio.file.Path;
import java.util.Objects;
import java.util.logging.Level;

import org.jspecify.annotations.Nullable;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/**
 * The Chromium of the machine, without a window.
 */
final class Chromium {

	private Chromium() {
	}

	static @Nullable Path browser() {
		return Program.find("chromium");
	}

	static @Nullable Path driver() {
		return Program.find("chromedriver");
	}

	static ChromeDriver open() {
		LoggingPreferences logging = new LoggingPreferences();
		logging.enable(LogType.BROWSER, Level.ALL);
		ChromeOptions options = new ChromeOptions();
		options.setBinary(Objects.requireNonNull(browser()).toFile());
		// Containers have neither user namespaces nor much shared memory.
		options.addArguments("--headless=new", "--no-sandbox", "--disable-dev-shm-usage", "--disable-gpu",
				"--window-size=1280,800");
		// Otherwise half of a start goes to the hidden popups of the address bar.
		options.addArguments("--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup");
		options.setCapability("goog:loggingPrefs", logging);
		ChromeDriverService service = new ChromeDriverService.Builder()
			.usingDriverExecutable(Objects.requireNonNull(driver()).toFile())
			.build();
		return new ChromeDriver(service, options);
	}

}
