package io.gobridge.mqtt.model;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.store.DiskFaults;
import io.gobridge.mqtt.store.DiskFaults.Operation;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.jspecify.annotations.Nullable;

/**
 * The disk of an {@link InboxRun}, which can fill up, fail as a whole, or have unreadable
 * byte ranges. All operations of a killed process fail.
 */
final class InboxVolume {

	/** The volume sizes to pick from. Only the last exceeds the inbox's maximum size. */
	private static final List<Integer> KILOBYTES = List.of(512, 512, 640, 4096);

	final DiskFaults faults;

	final Path directory;

	/**
	 * The numbers of the messages that may be lost, because their file has had an
	 * unreadable range.
	 */
	final Set<Integer> endangered = new HashSet<>();

	/**
	 * The files with unreadable ranges, and their lengths when they were last scanned for
	 * messages.
	 */
	private final Map<Path, Long> brokenFiles = new HashMap<>();

	private final Path root;

	private final Violations violations;

	private final BooleanSupplier killed;

	/**
	 * The operations left until the whole volume fails: 0 while it is failing, and -1 if
	 * no failure is scheduled.
	 */
	private int operationsUntilFailure = -1;

	/**
	 * The only kind of operation that counts down to the failure, or {@code null} for all
	 * kinds.
	 */
	private @Nullable Operation failingOperation;

	private long failedOperations;

	/**
	 * Creates a volume of a random size.
	 * @param killed tells, before each operation, whether the process has been killed
	 */
	InboxVolume(Path root, Random random, Violations violations, BooleanSupplier killed) throws IOException {
		PowerLossDisk disk = new PowerLossDisk(Files.createDirectories(root));
		this.root = root;
		this.violations = violations;
		this.killed = killed;
		this.directory = disk.directory();
		this.faults = disk.faults();
		this.faults.failWhen(this::fails);
		long size = 1024L * Deployment.pick(KILOBYTES, random);
		boolean quota = random.nextInt(4) == 0;
		violations.trace(quota ? "a quota of " : "a volume of ", size);
		if (quota) {
			this.faults.limitByQuotaTo(size);
		}
		else {
			this.faults.limitTo(size);
		}
	}

	private boolean fails(Operation operation) {
		if (operation == Operation.RENAME || operation == Operation.DELETE) {
			noteEndangered();
		}
		if (this.killed.getAsBoolean()) {
			return true;
		}
		if (this.operationsUntilFailure > 0) {
			if (this.failingOperation != null && operation != this.failingOperation) {
				return false;
			}
			this.operationsUntilFailure--;
		}
		if (this.operationsUntilFailure == 0) {
			this.failedOperations++;
		}
		return this.operationsUntilFailure == 0;
	}

	/**
	 * Schedules a failure of the whole volume, at any operation or between a write and
	 * its sync.
	 */
	void failSoon(Random random) {
		if (this.operationsUntilFailure != 0) {
			boolean atSync = random.nextBoolean();
			this.failingOperation = atSync ? Operation.SYNC : null;
			this.operationsUntilFailure = 1 + random.nextInt(atSync ? 4 : 60);
		}
	}

	/** How many operations failed because the whole volume had failed. */
	long failedOperations() {
		return this.failedOperations;
	}

	/** Returns a count that grows whenever a write may have failed. */
	long failedWrites() {
		return this.failedOperations + this.faults.refusedWrites();
	}

	/**
	 * Makes a random range of one of the inbox's message files or journals unreadable.
	 */
	void breakRange(Random random) {
		List<Path> files = files().stream()
			.filter((file) -> file.toString().endsWith(".inbox") || file.toString().contains("journal-"))
			.filter((file) -> file.toFile().length() > 0)
			.toList();
		if (!files.isEmpty()) {
			Path file = Deployment.pick(files, random);
			long from = random.nextLong(file.toFile().length());
			int length = 1 + random.nextInt(4096);
			this.violations.trace(length, " bytes from ", from, " of ", file.getFileName(), " fail");
			this.faults.failReads(file, from, length);
			this.brokenFiles.put(file, 0L);
		}
	}

	/**
	 * Adds the messages in broken files to {@link #endangered}. Must run before such a
	 * file is renamed, deleted or healed.
	 */
	private void noteEndangered() {
		for (Map.Entry<Path, Long> broken : this.brokenFiles.entrySet()) {
			long length = broken.getKey().toFile().length();
			try {
				if (length > broken.getValue()) {
					broken.setValue(length);
					this.endangered.addAll(InboxMessage.numbersIn(Files.readAllBytes(broken.getKey())));
				}
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}
	}

	/**
	 * Ends the failure of the whole volume, and frees the space that was taken to
	 * simulate a full disk.
	 */
	void recover() {
		this.operationsUntilFailure = -1;
		this.faults.makeRoom();
	}

	/** Ends all faults. The volume keeps its size limit. */
	void heal() {
		recover();
		noteEndangered();
		this.brokenFiles.clear();
		this.faults.heal();
	}

	boolean hasJournal() {
		return files().stream().anyMatch((file) -> file.toString().contains("journal-"));
	}

	boolean hasRoomForSegment() {
		// Leaves a margin, since a rewritten inbox file can be longer than the original,
		// and occupies whole disk blocks.
		long free = this.faults.free() - 8192;
		return files().stream()
			.filter((file) -> file.toString().endsWith(".inbox"))
			.allMatch((file) -> file.toFile().length() < free);
	}

	void enlarge() {
		this.violations.trace("the volume is enlarged: ", this);
		this.faults.limitTo(4 << 20);
	}

	/**
	 * Deletes the {@code .damaged} files, as the inbox's damage report asks an operator
	 * to do.
	 */
	void removeDamagedCopies() {
		files().stream()
			.filter((file) -> file.toString().endsWith(".damaged"))
			.forEach((file) -> file.toFile().delete());
	}

	private List<Path> files() {
		try (Stream<Path> files = Files.list(this.root)) {
			return files.sorted().toList();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public String toString() {
		return files().stream()
			.map((file) -> file.getFileName().toString().replaceFirst("^0+", "") + "=" + file.toFile().length())
			.toList() + ", free " + this.faults.free();
	}

}
