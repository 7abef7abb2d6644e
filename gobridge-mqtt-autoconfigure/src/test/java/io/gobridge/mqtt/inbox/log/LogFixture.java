package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.store.StoreDirectory;

/**
 * An {@link InboxLog} for tests, whose records hold text. The owners of the records, in
 * production the routes' queues, are simple sets of finished sequence numbers.
 */
final class LogFixture implements OwnerTable<LogFixture.Owner>, AutoCloseable {

	static final int SEGMENT_SIZE = 4096;

	final Degradations degradations = new Degradations("test", new SteppedClock());

	final InboxLog<Owner> log;

	private final Map<Long, Owner> owners = new TreeMap<>();

	LogFixture(Path path) {
		StoreDirectory directory = StoreDirectory.lock(path, "gobridge.mqtt.");
		long maxSize = 16L * SEGMENT_SIZE;
		this.log = LogRecovery.open(directory, maxSize, this,
				new InboxHealth("test", maxSize, directory, this.degradations, (evidence) -> {
				}));
	}

	Owner owner(long number) {
		return this.owners.computeIfAbsent(number, Owner::new);
	}

	/**
	 * Appends a record for each text, in one write. A record's arrival time is ten times
	 * its sequence number.
	 */
	List<InboxRecord<Owner>> append(List<Owner> owners, String... texts) throws IOException {
		List<byte[]> values = Stream.of(texts).map((text) -> text.getBytes(StandardCharsets.UTF_8)).toList();
		List<InboxRecord<Owner>> records = values.stream()
			.map((value) -> this.log.newRecord(10 * this.log.nextSequence(), owners, value))
			.toList();
		this.log.append(records, values);
		return records;
	}

	/** Appends a record for each text, in one write, for owner 1. */
	List<InboxRecord<Owner>> append(String... texts) throws IOException {
		return append(List.of(owner(1)), texts);
	}

	void finish(long owner, InboxRecord<Owner> record) {
		this.log.finish(owner(owner), record.sequence(), record.size(), record.receivedAt());
	}

	Segment<Owner> segment(long first) {
		return this.log.segments().get(first);
	}

	/**
	 * Reads from the disk the texts of the undamaged records that an owner has not
	 * finished.
	 */
	List<String> unfinished(long owner) throws IOException {
		List<String> texts = new ArrayList<>();
		for (Segment<Owner> segment : this.log.segments().values()) {
			segment.scan(this, (record) -> {
				byte[] value = segment.value(record);
				if (value != null && record.unfinishedOwners().contains(owner(owner))) {
					texts.add(new String(value, StandardCharsets.UTF_8));
				}
			});
		}
		return texts;
	}

	List<String> files() throws IOException {
		try (Stream<Path> files = Files.list(this.log.directory.path())) {
			return files.map((file) -> file.getFileName().toString().replaceFirst("^0+", ""))
				.filter((name) -> name.contains(".inbox") || name.endsWith(".new") || name.endsWith(".damaged"))
				.sorted()
				.toList();
		}
	}

	/** Flips a bit where the given text begins in the file. */
	static void corrupt(Path file, String text) throws IOException {
		corrupt(file, Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text));
	}

	static void corrupt(Path file, long offset) throws IOException {
		byte[] bytes = Files.readAllBytes(file);
		bytes[(int) offset] ^= 1;
		Files.write(file, bytes);
	}

	static void truncate(Path file, long length) throws IOException {
		Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) length));
	}

	@Override
	public Owner find(long number, byte[] encodedKey) {
		return this.owners.get(number);
	}

	@Override
	public Owner recover(long number, byte[] encodedKey, long checkpointEnd) {
		return owner(number);
	}

	@Override
	public void write(FieldWriter checkpoint) {
		checkpoint.writeInt(this.owners.size());
		for (Owner owner : this.owners.values()) {
			checkpoint.writeLong(owner.number).writeInt(owner.finished.size());
			owner.finished.forEach(checkpoint::writeLong);
		}
	}

	@Override
	public Map<Long, Owner> read(FieldReader checkpoint) {
		for (int owners = checkpoint.readInt(); owners > 0; owners--) {
			Owner owner = owner(checkpoint.readLong());
			for (int count = checkpoint.readInt(); count > 0; count--) {
				owner.finished.add(checkpoint.readLong());
			}
		}
		return this.owners;
	}

	/** Closes the log without writing a checkpoint, as a crash would. */
	@Override
	public void close() {
		this.log.close();
	}

	static final class Owner extends RecordOwner {

		final Set<Long> finished = new TreeSet<>();

		final Set<Long> handedOut = new TreeSet<>();

		Owner(long number) {
			super(number);
		}

		@Override
		protected byte[] encodedKey() {
			return new byte[] { (byte) (0xA0 + this.number) };
		}

		@Override
		protected boolean isUnfinished(long sequence) {
			return !this.finished.contains(sequence);
		}

		@Override
		protected boolean isFirstUnfinished(long sequence) {
			// A simplification: this test owner does not track which records belong to
			// it.
			return true;
		}

		@Override
		protected boolean wasHandedOut(long sequence) {
			return this.handedOut.contains(sequence);
		}

		@Override
		protected boolean finish(long sequence) {
			return this.finished.add(sequence);
		}

		@Override
		protected void retain(long first, long last, Set<Long> copied) {
			this.handedOut.removeIf((sequence) -> sequence >= first && sequence <= last && !copied.contains(sequence));
		}

		@Override
		protected long oldestInUseOr(long estimate) {
			return estimate;
		}

	}

}
