package io.gobridge.mqtt.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

import org.springframework.util.FileSystemUtils;

/**
 * Gives each test class a store of its own: no test leaves one in the project, and none
 * sees the subscriptions or dead letters of a class that happened to run before it.
 */
public final class TemporaryStorePath implements LauncherSessionListener, TestExecutionListener {

	public static final String KEY = "gobridge.mqtt.store.path";

	private @Nullable Path directory;

	@Override
	public void launcherSessionOpened(LauncherSession session) {
		try {
			this.directory = Files.createTempDirectory("gobridge-store");
			session.getLauncher().registerTestExecutionListeners(this);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public void executionStarted(TestIdentifier test) {
		if (test.getSource().orElse(null) instanceof ClassSource source) {
			System.setProperty(KEY, this.directory.resolve(source.getJavaClass().getNestHost().getName()).toString());
		}
	}

	@Override
	public void launcherSessionClosed(LauncherSession session) {
		try {
			FileSystemUtils.deleteRecursively(this.directory);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		finally {
			System.clearProperty(KEY);
		}
	}

}
