package io.gobridge.mqtt.harness;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The main class of a forked {@link TestApplication}. It answers the questions
 * {@code started}, {@code state}, {@code ready}, {@code problems} and {@code port}, and
 * passes others to the bean that implements {@link Answers}. {@code ready} needs Boot's
 * {@code ApplicationAvailability}, and {@code port} a web server. Logs go to standard
 * error.
 */
public final class ChildApplication {

	private static final PrintStream PARENT = new PrintStream(new FileOutputStream(FileDescriptor.out), true,
			StandardCharsets.UTF_8);

	private ChildApplication() {
	}

	/** Takes the sources' names, separated by commas, and then the properties. */
	public static void main(String... arguments) throws ClassNotFoundException {
		System.setOut(System.err);
		TestApplication application = TestApplication.of()
			.properties(List.of(arguments).subList(1, arguments.length))
			.customize((builder) -> builder.registerShutdownHook(true));
		for (String source : arguments[0].split(",")) {
			application.sources(Class.forName(source));
		}
		serve(application.start());
	}

	/** Sends the test a line, which it reads with {@link ChildProcess#line()}. */
	public static void tell(Object line) {
		PARENT.println(String.valueOf(line).replace('\n', ' '));
	}

	private static void serve(RunningApplication application) {
		try (BufferedReader questions = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
			for (String question = questions.readLine(); question != null; question = questions.readLine()) {
				Object answer = answer(application, question);
				if (answer != null) {
					tell(answer);
				}
			}
		}
		catch (Throwable ex) {
			ex.printStackTrace();
		}
		// Either the test has ended without stopping this process, or a question has
		// failed and the test would keep waiting for its answer.
		Runtime.getRuntime().halt(1);
	}

	private static Object answer(RunningApplication application, String question) throws Exception {
		return switch (question) {
			case "started" -> true;
			case "state" -> application.session().state();
			case "ready" -> application.isReady();
			case "problems" -> application.problems();
			case "port" -> application.port();
			default -> application.bean(Answers.class).answer(application, question);
		};
	}

	/** A bean that answers the test's own questions. */
	public interface Answers {

		/**
		 * Returns the answer, or {@code null} for a command that the test sends with
		 * {@link ChildProcess#say}. An exception halts the process.
		 */
		Object answer(RunningApplication application, String question) throws Exception;

	}

}
