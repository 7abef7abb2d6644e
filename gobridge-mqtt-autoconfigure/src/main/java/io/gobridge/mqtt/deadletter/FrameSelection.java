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
 * The top of a stack may be all driver and framework code, and the application's packages
 * are unknown. So frames are grouped by their owner, which is the first two parts of the
 * package name, such as {@code com.example}. The topmost frame of each owner has the
 * highest priority. One of these frames is the line where the application failed.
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
	 * Sorts frames by rank. Within a rank, the first frames of all causes come before
	 * their second frames, and so on. Ties go to the cause nearest the root.
	 */
	private static final Comparator<Candidate> BEST_FIRST = Comparator.comparing(Candidate::rank)
		.thenComparingInt(Candidate::turn)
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
	 * Returns the line at which the application failed, which is the application's
	 * innermost frame. The application is assumed to be the owner of the frame that the
	 * engine has called. On a thread that is not the engine's, the lowest frame that is
	 * not in a known library is used instead. A bean's proxy is in the bean's package, so
	 * a library's aspect is not mistaken for the application.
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
		// People read the root cause first, so it shows the application's line even if
		// the enclosing exception has the same frame.
		boolean root = cause == stacks.size() - 1;
		List<Candidate> candidates = new ArrayList<>();
		int[] turns = new int[Rank.values().length];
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
			if (rank != null && turns[rank.ordinal()] < TOP_FRAMES) {
				candidates.add(new Candidate(rank, turns[rank.ordinal()]++, cause, depth));
			}
			above = owner;
		}
		return candidates;
	}

	/** How many frames at the bottom a stack has in common with the enclosing one. */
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
	 * The owner of a frame, or {@code null} for platform code and for generated proxies,
	 * which have no line to show.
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
	 * Formats a frame without class loader and module. A long text loses its beginning,
	 * so that file and line remain.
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
		 * A frame at which the stack reenters an owner seen before, such as the handler
		 * behind a proxy.
		 */
		RETURN,

		/** The other frames at the top. */
		TOP

	}

	private record Candidate(Rank rank, int turn, int cause, int depth) {
	}

}
