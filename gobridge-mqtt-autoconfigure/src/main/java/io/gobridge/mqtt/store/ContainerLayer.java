package io.gobridge.mqtt.store;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The writable layer of a container, which is lost with the container. A store on it
 * works until the next deployment, which is exactly when its history is needed.
 */
public final class ContainerLayer {

	private static final Logger logger = LoggerFactory.getLogger(ContainerLayer.class);

	private static final Path MOUNTS = Path.of("/proc/self/mountinfo");

	/** The file systems that container runtimes prefer for the root of a container. */
	private static final Set<String> LAYERED = Set.of("overlay", "fuse.fuse-overlayfs", "aufs");

	/** Several sessions may share a directory. */
	private static final Set<Path> looked = ConcurrentHashMap.newKeySet();

	private ContainerLayer() {
	}

	/**
	 * Warns once if a store directory is lost with the container. A temporary directory
	 * gives no warning: that was chosen on purpose.
	 * @param store the directory, absolute and without links
	 */
	public static void warnIfItHolds(Path store) {
		if (looked.add(store) && !store.startsWith(System.getProperty("java.io.tmpdir")) && holds(store)) {
			logger.warn("The store {} is on this container's own layer, so its messages, subscriptions and pauses "
					+ "are lost with the container. Mount a volume there", store);
		}
	}

	static boolean holds(Path directory) {
		try {
			// Names of mounts need not be valid UTF-8, on which readAllLines would fail.
			return holds(directory, new String(Files.readAllBytes(MOUNTS), StandardCharsets.UTF_8).lines().toList());
		}
		catch (IOException ex) {
			logger.debug("No mounts to look at", ex);
			return false;
		}
	}

	/**
	 * Whether a directory is on the root file system of a container, not on a volume.
	 * @param directory the directory, absolute and without links
	 * @param mounts the lines of {@code /proc/self/mountinfo}
	 */
	static boolean holds(Path directory, List<String> mounts) {
		// Compared as texts, since a locale such as POSIX cannot encode every path.
		String inside = directory.toString().replace(File.separatorChar, '/') + "/";
		String mountPoint = "/";
		String type = "";
		for (String mount : mounts) {
			// 36 35 98:0 /mnt1 /mnt2 rw,noatime master:1 - ext3 /dev/root
			// rw,errors=continue
			String[] fields = mount.split(" ");
			int separator = List.of(fields).indexOf("-");
			String candidate = (fields[4].replace("\\040", " ") + "/").replace("//", "/");
			// The last of several mounts at the same place is the visible one.
			if (inside.startsWith(candidate) && candidate.startsWith(mountPoint)) {
				mountPoint = candidate;
				type = fields[separator + 1];
			}
		}
		return mountPoint.equals("/") && LAYERED.contains(type);
	}

}
