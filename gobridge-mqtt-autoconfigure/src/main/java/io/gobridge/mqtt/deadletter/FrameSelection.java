package io.gobridge.mqtt.deadletter;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

/**
 * Chooses which stack frames of a chain of causes to keep within a size limit.
 * <p>
 * The most useful frame is the line at which the application failed. Keeping the top of a
 * stack may miss that line, because the top may be all driver and framework code. The
 * application's packages are unknown too. Frames are therefore grouped by their owner,
 * which is the first two parts of the package name, such as {@code com.example}. The
 * topmost frame of each owner has the highest priority, and one of these frames is the
 * application's line.
 */
final class FrameSelection {

	private static final int TOP_FRAMES = 16;

	private static final int FRAME_BYTES = 200;

	/**
	 * Packages that are on nearly every stack, and are certainly not the application's.
	 */
	private static final List<String> PLATFORM = List.of("java.", "javax.", "jakarta.", "jdk.", "sun.", "com.sun.",
			"kotlin.", "kotlinx.", "org.springframework.", "io.micrometer.", "reactor.");

	/** The package from which the engine calls handlers. */
	private static final String DISPATCH = "io.gobridge.mqtt.router.dispatch.";

	/**
	 * Packages that call the application: the engine's, and those of libraries with their
	 * own threads.
	 */
	private static final Pattern CALLERS = Pattern
		.compile("(io\\.gobridge\\.mqtt\\.(route|deduplication|transaction|integration|publish|runtime)"
				+ "|io\\.(netty|grpc|opentelemetry)|org\\.(apache|eclipse)|okhttp3)\\.");

	/**
	 * Sorts frames by their {@link Rank}. Within a rank, the causes alternate: each cause
	 * contributes its first frame, then each contributes its second frame, and so on. In
	 * each round, the cause nearest the root comes first.
	 */
	private static final Comparator<Candidate> BEST_FIRST = Comparator.comparing(Candidate::rank)
		.thenComparingInt(Candidate::position)
		.thenComparing(Candidate::cause, Comparator.reverseOrder());

	private FrameSelection() {
	}

	/**
	 * Returns the chosen frames of each stack, in their order.
	 * @param stacks outermost cause first
	 */
	static List<List<String>> select(List<List<StackTraceElement>> stacks, int maxBytes) {
		List<Candidate> candidates = new ArrayList<>();
		List<SortedMap<Integer, String>> chosen = new ArrayList<>();
		for (int cause = 0; cause < stacks.size(); cause++) {
			candidates.addAll(candidates(stacks, cause));
			chosen.add(new TreeMap<>());
		}
		candidates.sort(BEST_FIRST);
		int room = maxBytes;
		for (Candidate candidate : candidates) {
			String text = text(stacks.get(candidate.cause()).get(candidate.depth()));
			room -= Integer.BYTES + text.getBytes(StandardCharsets.UTF_8).length;
			if (room < 0) {
				break;
			}
			chosen.get(candidate.cause()).put(candidate.depth(), text);
		}
		return chosen.stream().map((frames) -> List.copyOf(frames.values())).toList();
	}

	/**
	 * Returns the application's innermost frame, which is the line at which it failed, or
	 * {@code null} if no stack has a frame of the application.
	 * <p>
	 * The application's package is taken from the frame that the engine has called. On a
	 * thread that is not the engine's, the package is taken from the lowest frame outside
	 * the known libraries. If a library's aspect wraps the handler, the engine still
	 * calls the bean's proxy first, and that proxy is in the application's package.
	 * @param stacks outermost cause first
	 */
	static @Nullable String applicationLine(List<List<StackTraceElement>> stacks) {
		String application = null;
		String line = null;
		for (List<StackTraceElement> stack : stacks) {
			List<StackTraceElement> called = stack.stream()
				.takeWhile((frame) -> !frame.getClassName().startsWith(DISPATCH))
				.filter((frame) -> !isPlatform(frame) && !CALLERS.matcher(frame.getClassName()).lookingAt())
				.toList();
			if (application == null && !called.isEmpty()) {
				application = firstNames(called.get(called.size() - 1));
			}
			for (StackTraceElement frame : called) {
				if (Objects.equals(owner(frame), application)) {
					line = text(frame);
					break;
				}
			}
		}
		return line;
	}

	private static List<Candidate> candidates(List<List<StackTraceElement>> stacks, int cause) {
		List<StackTraceElement> stack = stacks.get(cause);
		int unshared = stack.size() - ((cause > 0) ? shared(stack, stacks.get(cause - 1)) : 0);
		// People read the root cause first. Its stack therefore keeps the topmost frame
		// of each owner, even if the enclosing exception's stack has the same frame.
		boolean root = cause == stacks.size() - 1;
		List<Candidate> candidates = new ArrayList<>();
		int[] counts = new int[Rank.values().length];
		Set<String> seen = new HashSet<>();
		String above = null;
		for (int depth = 0; depth < stack.size(); depth++) {
			String owner = owner(stack.get(depth));
			boolean first = owner != null && seen.add(owner);
			Rank rank = null;
			if (depth == 0 || (first && (root || depth < unshared))) {
				rank = Rank.FIRST;
			}
			else if (depth < unshared && owner != null && !owner.equals(above) && !isEngine(stack.get(depth))) {
				rank = Rank.RETURN;
			}
			else if (depth < Math.min(unshared, TOP_FRAMES)) {
				rank = Rank.TOP;
			}
			if (rank != null && counts[rank.ordinal()] < TOP_FRAMES) {
				candidates.add(new Candidate(rank, counts[rank.ordinal()]++, cause, depth));
			}
			above = owner;
		}
		return candidates;
	}

	/**
	 * Returns how many frames at the bottom of a stack are also at the bottom of the
	 * enclosing exception's stack.
	 */
	private static int shared(List<StackTraceElement> stack, List<StackTraceElement> enclosing) {
		int count = 0;
		while (count < Math.min(stack.size(), enclosing.size())
				&& stack.get(stack.size() - 1 - count).equals(enclosing.get(enclosing.size() - 1 - count))) {
			count++;
		}
		return count;
	}

	static Set<String> owners(List<StackTraceElement> stack) {
		return stack.stream().map(FrameSelection::owner).filter(Objects::nonNull).collect(Collectors.toSet());
	}

	/**
	 * Returns the first two parts of a frame's package name. Returns {@code null} for the
	 * {@link #PLATFORM} packages, and for a generated proxy, which has no source line.
	 */
	private static @Nullable String owner(StackTraceElement frame) {
		String type = frame.getClassName();
		boolean generated = frame.getLineNumber() < 0 && (type.contains("$$") || type.contains("$Proxy"));
		return (generated || isPlatform(frame)) ? null : firstNames(frame);
	}

	private static boolean isPlatform(StackTraceElement frame) {
		return PLATFORM.stream().anyMatch(frame.getClassName()::startsWith);
	}

	private static String firstNames(StackTraceElement frame) {
		String type = frame.getClassName();
		int first = type.indexOf('.');
		int second = type.indexOf('.', first + 1);
		return type.substring(0, Math.max(0, Math.max(first, second)));
	}

	private static boolean isEngine(StackTraceElement frame) {
		return frame.getClassName().startsWith("io.gobridge.mqtt.");
	}

	/**
	 * Formats a frame without class loader and module. A text that is too long is cut at
	 * its beginning, so that the file name and line number remain.
	 */
	private static String text(StackTraceElement frame) {
		return StoredText.end(new StackTraceElement(frame.getClassName(), frame.getMethodName(), frame.getFileName(),
				frame.getLineNumber())
			.toString(), FRAME_BYTES);
	}

	private enum Rank {

		/** The top frame, and the first frame of each owner. */
		FIRST,

		/**
		 * A frame at which the stack returns to an owner that already has a frame higher
		 * up. An example is the handler behind a proxy.
		 */
		RETURN,

		/** Any other frame among the topmost frames of a stack. */
		TOP

	}

	private record Candidate(Rank rank, int position, int cause, int depth) {
	}

}
