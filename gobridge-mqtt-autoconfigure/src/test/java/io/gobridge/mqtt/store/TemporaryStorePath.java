package io.gobridge.mqtt.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

import org.jspecify.annotations.Nullable;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

import org.springframework.util.FileSystemUtils;

/**
 * Gives each test and each class a store of its own: none is left in the project, and no
 * test gets the inbox, subscriptions or dead letters of one that ran before it.
 */
public final class TemporaryStorePath implements LauncherSessionListener, TestExecutionListener {

	public static final String KEY = "gobridge.mqtt.store.path";

	private final AtomicInteger started = new AtomicInteger();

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
		System.setProperty(KEY, this.directory.resolve("store-" + this.started.incrementAndGet()).toString());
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
