package io.gobridge.mqtt.deadletter;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * Converts an exception and its causes to the size-limited form that a dead letter
 * stores. An application's exception may override any method. This class therefore
 * tolerates getters that throw, and chains of causes that never end. Internal.
 */
public final class CauseChain {

	/** The maximum size of a stored chain of causes. */
	private static final int MAX_BYTES = 4096;

	private static final int MAX_CAUSES = 6;

	/**
	 * The maximum number of causes that are read. Without it, a chain would never end if
	 * {@code getCause()} created a new exception each time.
	 */
	private static final int MAX_DEPTH = 10_000;

	private static final int CLASS_BYTES = 160;

	/**
	 * The size limit of all exception messages together. It leaves most of
	 * {@link #MAX_BYTES} to the stack frames.
	 */
	private static final int MESSAGE_BYTES = 1500;

	private CauseChain() {
	}

	/** The causes of a handler's failure, as its dead letter would keep them. */
	public static List<DeadLetterCause> of(Throwable failure) {
		return of(failure, DeadLetterCode.HANDLER_FAILED);
	}

	/**
	 * Returns the stack frame at which the application's code failed, or {@code null} if
	 * no exception of the chain has a frame of the application.
	 */
	public static @Nullable String applicationLine(Throwable failure) {
		return FrameSelection.applicationLine(chain(failure).stream().map(CauseChain::stack).toList());
	}

	/** The causes of a failure, outermost first. */
	static List<DeadLetterCause> of(Throwable failure, DeadLetterCode code) {
		List<Throwable> chain = chain(failure);
		// Count the engine's own exceptions at the beginning of the chain. Only these
		// exceptions are marked as quoting no payload data. An engine exception that
		// follows an application's exception in the chain may quote data derived from the
		// payload.
		long valueFree = chain.stream().takeWhile((link) -> ValueFreeMark.applies(code, link)).count();
		SortedSet<Integer> kept = choose(chain);
		List<DeadLetterCause> causes = new ArrayList<>();
		List<List<StackTraceElement>> stacks = new ArrayList<>();
		for (int index : kept) {
			Throwable link = chain.get(index);
			String message = message(link);
			causes.add(new DeadLetterCause(StoredText.beginning(link.getClass().getName(), CLASS_BYTES),
					(message != null) ? StoredText.beginning(message, MESSAGE_BYTES / kept.size()) : null, List.of(), 0,
					index < valueFree));
			stacks.add(stack(link));
		}
		return withFrames(causes, stacks);
	}

	/**
	 * Copies the dead letter of a skipped message, and replaces its causes with the stack
	 * that the handler had at the skip.
	 */
	public static DeadLetter skippedAt(DeadLetter letter, List<StackTraceElement> stack) {
		return new DeadLetter(letter.metadata(), letter.delivery(), ofSkipped(stack));
	}

	private static List<DeadLetterCause> ofSkipped(List<StackTraceElement> stack) {
		DeadLetterCause cause = new DeadLetterCause(Thread.class.getName(),
				"the handler was here when the message was skipped", List.of(), 0, true);
		return stack.isEmpty() ? List.of() : withFrames(List.of(cause), List.of(stack));
	}

	/**
	 * The frames of a handler's stack that the dead letter of a skipped message would
	 * keep.
	 */
	public static List<String> frames(List<StackTraceElement> stack) {
		return ofSkipped(stack).stream().flatMap((cause) -> cause.frames().stream()).toList();
	}

	/**
	 * Returns the message of an exception, or {@code null} if it has no message or
	 * {@code getMessage()} throws.
	 */
	static @Nullable String message(Throwable failure) {
		return read(failure::getMessage);
	}

	private static List<Throwable> chain(Throwable failure) {
		List<Throwable> chain = new ArrayList<>();
		Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
		Throwable link = failure;
		while (link != null && chain.size() < MAX_DEPTH && seen.add(link)) {
			chain.add(link);
			link = read(link::getCause);
		}
		return chain;
	}

	/**
	 * Chooses the indexes of the causes to keep. The outermost exception and the root
	 * cause are always kept. Among the other causes, a cause is preferred if its stack
	 * has packages that the kept stacks lack. The reason is that the application's code
	 * may appear on only one of the stacks.
	 */
	private static SortedSet<Integer> choose(List<Throwable> chain) {
		int root = chain.size() - 1;
		SortedSet<Integer> kept = new TreeSet<>(List.of(0, root));
		if (chain.size() > MAX_CAUSES) {
			Set<String> owners = new HashSet<>();
			kept.forEach((end) -> owners.addAll(FrameSelection.owners(stack(chain.get(end)))));
			for (int index = root - 1; index > 0 && kept.size() < MAX_CAUSES; index--) {
				if (owners.addAll(FrameSelection.owners(stack(chain.get(index))))) {
					kept.add(index);
				}
			}
		}
		for (int index = root - 1; index > 0 && kept.size() < MAX_CAUSES; index--) {
			kept.add(index);
		}
		return kept;
	}

	private static List<DeadLetterCause> withFrames(List<DeadLetterCause> causes,
			List<List<StackTraceElement>> stacks) {
		List<List<String>> frames = FrameSelection.select(stacks, MAX_BYTES - DeadLetterCodec.causes(causes).length);
		List<DeadLetterCause> complete = new ArrayList<>();
		for (int index = 0; index < causes.size(); index++) {
			DeadLetterCause cause = causes.get(index);
			complete.add(new DeadLetterCause(cause.exceptionClass(), cause.message(), frames.get(index),
					stacks.get(index).size() - frames.get(index).size(), cause.valueFree()));
		}
		return List.copyOf(complete);
	}

	private static List<StackTraceElement> stack(Throwable failure) {
		StackTraceElement[] stack = read(failure::getStackTrace);
		return (stack != null) ? Stream.of(stack).filter(Objects::nonNull).toList() : List.of();
	}

	private static <T> @Nullable T read(Supplier<@Nullable T> getter) {
		try {
			return getter.get();
		}
		catch (Exception | Error ex) {
			// An overridden getter that throws must not prevent the dead letter.
			return null;
		}
	}

}
