package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;

import org.jspecify.annotations.Nullable;

/**
 * Recognizes a failure that a full disk has caused. Java gives no error code, only a
 * message in the language of the operating system.
 *
 * @param fullDevice a device that refuses every write as a full disk does. Linux has one
 */
record FullDisk(Path fullDevice) {

	static final FullDisk SYSTEM = new FullDisk(Path.of("/dev/full"));

	private static final List<String> ENGLISH_TEXTS = List.of("no space left", "quota exceeded", "not enough space",
			"file too large");

	boolean explains(IOException failure, Path directory) {
		String text = String.valueOf(failure.getMessage());
		if (ENGLISH_TEXTS.stream().anyMatch(text.toLowerCase(Locale.ROOT)::contains)) {
			return true;
		}
		String localText = localText();
		return (localText != null) ? text.endsWith(localText) : lacksRoomForAWrite(directory);
	}

	private @Nullable String localText() {
		try (FileChannel channel = FileChannel.open(this.fullDevice, StandardOpenOption.WRITE)) {
			return textOfRefusal(channel);
		}
		catch (IOException ex) {
			return null;
		}
	}

	private static @Nullable String textOfRefusal(FileChannel channel) {
		try {
			channel.write(ByteBuffer.allocate(1));
			return null;
		}
		catch (IOException ex) {
			return ex.getMessage();
		}
	}

	/**
	 * Whether the volume has less room than one write. A system may refuse a whole write
	 * that does not fit, so a full disk can have some bytes free.
	 */
	private static boolean lacksRoomForAWrite(Path directory) {
		try {
			FileStore volume = Files.getFileStore(directory);
			return volume.getTotalSpace() > 0 && volume.getUsableSpace() < StoreIo.PIECE;
		}
		catch (IOException ex) {
			return false;
		}
	}

}
