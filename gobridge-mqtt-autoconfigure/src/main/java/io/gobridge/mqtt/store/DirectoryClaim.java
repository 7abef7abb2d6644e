package io.gobridge.mqtt.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * The claim of one application context to a store directory. While the claim is held, the
 * directory stays locked, whether the store's file is open or not. While another process
 * has the directory, the context's store refuses all operations.
 * <p>
 * An attempt to claim the directory also checks that no inbox in it is locked. That is
 * needed because a process locks only its inboxes if it makes no claim and keeps its
 * ledger and dead letters elsewhere. The check takes each inbox's lock briefly, and so
 * could lock out a process that has just claimed the directory. It therefore runs only
 * under the directory's lock. Used by one thread at a time. Internal.
 */
public final class DirectoryClaim {

	private final EmbeddedStore store;

	private final StoreOwner owner;

	private final Set<Path> inboxes;

	private final StoreFailures failures;

	/**
	 * The holder that the lock file named at the previous attempt, if that attempt
	 * failed.
	 */
	private @Nullable LockHolder lastRead;

	private @Nullable LockHolder awaited;

	/**
	 * Creates a claim that is not held. Touches no file.
	 * @param inboxes the inboxes of the context's sessions, which need not exist
	 * @param keys the prefix of the session's property keys, for error messages
	 */
	public DirectoryClaim(EmbeddedStore store, StoreOwner owner, Set<Path> inboxes, String keys) {
		this.store = store;
		this.owner = owner;
		this.inboxes = Set.copyOf(inboxes);
		this.failures = new StoreFailures(store.directory(), keys);
	}

	/** Whether this context has the directory. */
	public boolean isHeld() {
		return this.store.isClaimed();
	}

	/** Describes the process that has blocked the last attempt. */
	public String awaited() {
		return String.valueOf(this.awaited);
	}

	/**
	 * Claims the directory if it is free. If it is not free, this method only reads lock
	 * files.
	 * @return whether the claim is held
	 * @throws StoreException if the directory cannot be locked, or if a foreign process
	 * uses it or has used it since the previous attempt. A process is foreign if it runs
	 * another application, or has sessions that this context lacks
	 */
	public boolean attempt() {
		try {
			LockHolder obstacle = lock();
			if (obstacle == null) {
				this.lastRead = null;
				return true;
			}
			if (obstacle.isStrangerTo(this.owner)) {
				throw this.failures.stranger(obstacle, this.owner);
			}
			if (!obstacle.equals(this.awaited) || !this.store.isRefusing()) {
				this.awaited = obstacle;
				this.store.refuse(() -> this.failures.standingBy(obstacle));
			}
			return false;
		}
		catch (IOException ex) {
			throw this.failures.io("opened", ex);
		}
		catch (UncheckedIOException ex) {
			throw this.failures.io("opened", Objects.requireNonNull(ex.getCause()));
		}
	}

	/**
	 * Tries to claim the directory. Returns the process that prevents it, or {@code null}
	 * on success.
	 */
	private @Nullable LockHolder lock() throws IOException {
		SharedLock shared = this.store.lock();
		StoreLock.Attempt attempt = shared.tryAcquire();
		LockHolder named = attempt.named();
		boolean usedMeanwhile = this.lastRead != null && !this.lastRead.equals(named);
		this.lastRead = named;
		StoreLock lock = attempt.lock();
		if (lock == null) {
			return named;
		}
		try {
			LockHolder obstacle = (usedMeanwhile && named.isStrangerTo(this.owner)) ? named : inboxHolder();
			if (obstacle == null) {
				lock.sign(this.owner);
				this.store.claim();
			}
			return obstacle;
		}
		finally {
			shared.release();
		}
	}

	private @Nullable LockHolder inboxHolder() throws IOException {
		for (Path inbox : existingInboxes()) {
			LockHolder holder = StoreLock.holderOf(inbox);
			// A locked inbox that this context does not use also prevents the claim, if
			// its holder may be the previous version of this application. The session may
			// have been renamed since that version.
			if (holder != null && (this.inboxes.contains(inbox) || !holder.isStrangerTo(this.owner))) {
				return holder;
			}
		}
		return null;
	}

	private List<Path> existingInboxes() throws IOException {
		Path parent = this.inboxes.iterator().next().getParent();
		if (parent == null || !Files.isDirectory(parent)) {
			return List.of();
		}
		try (Stream<Path> files = Files.list(parent)) {
			return files.toList();
		}
	}

	/**
	 * Forgets which process held the directory at the last attempt. Called when the
	 * context stops waiting, so that a later attempt does not fail because another
	 * application has used the directory in between.
	 */
	public void withdraw() {
		this.lastRead = null;
	}

	/**
	 * Closes the store and frees the lock. The store refuses all operations until the
	 * next {@link #attempt} succeeds.
	 */
	public void abandon() {
		withdraw();
		this.awaited = null;
		this.store.refuse(this.failures::notTakenOver);
	}

}
