package io.gobridge.mqtt.application.replicas;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

import javax.sql.DataSource;

import io.gobridge.mqtt.topology.MqttTopologyManager;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Answers {@link Machine#ask} in the child process, for applications with a topology
 * provider.
 */
final class Questions {

	private Questions() {
	}

	/**
	 * Runs the application, and answers each line of the standard input with one line.
	 */
	static void serve(SpringApplicationBuilder application, String[] arguments,
			BiFunction<ApplicationContext, String, Object> answer) throws IOException {
		PrintStream answers = System.out;
		System.setOut(System.err);
		ApplicationContext context = application.web(WebApplicationType.NONE).run(arguments);
		BufferedReader questions = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		try {
			for (String question = questions.readLine(); question != null; question = questions.readLine()) {
				answers.println(answer.apply(context, question).toString().replace('\n', ' '));
			}
		}
		catch (RuntimeException ex) {
			ex.printStackTrace();
		}
		// Either the test has ended without stopping this process, or a command has
		// failed and the test would wait forever for its answer.
		Runtime.getRuntime().halt(1);
	}

	/**
	 * Runs SQL on the topology provider's table, and returns once this process has
	 * applied the change.
	 */
	static String edit(ApplicationContext context, String sql) {
		return new TransactionTemplate(context.getBean(PlatformTransactionManager.class)).execute((status) -> {
			new JdbcTemplate(context.getBean(DataSource.class)).execute(sql);
			return context.getBean(MqttTopologyManager.class).refresh();
		}).thenApply((none) -> "refreshed").orTimeout(2, TimeUnit.MINUTES).join();
	}

}
