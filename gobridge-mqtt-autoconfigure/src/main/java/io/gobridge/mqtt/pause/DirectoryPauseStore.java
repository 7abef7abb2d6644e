package io.gobridge.mqtt.pause;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.store.ContainerLayer;
import io.gobridge.mqtt.store.RecordFiles;

/**
 * Stores pauses as files in the store directory. All sessions of the directory share the
 * files, since a route's id is unique in the application. Because the files are shared, a
 * pause outlasts the rename of a session.
 */
record DirectoryPauseStore(RecordFiles files, Executor threads) implements PauseStore {

	/**
	 * Reads synchronously. The caller is the thread that opens the store directory, and
	 * that thread may block.
	 */
	@Override
	public CompletableFuture<List<Pause>> read() {
		String location = this.files.directory().toString();
		return CompletableFuture.supplyAsync(
				() -> this.files.read().stream().map((text) -> Pause.decode(text, location)).toList(), Runnable::run);
	}

	@Override
	public CompletableFuture<Void> add(Pause pause) {
		return CompletableFuture.runAsync(() -> {
			this.files.add(pause.encode());
			if (pause.persistent()) {
				ContainerLayer.warnIfItHolds(Objects.requireNonNull(this.files.directory().getParent()));
			}
		}, this.threads);
	}

	@Override
	public CompletableFuture<Void> remove(Pause pause) {
		return CompletableFuture.runAsync(() -> this.files.remove(pause.encode()), this.threads);
	}

}
