package io.gobridge.mqtt.replica;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntConsumer;

import javax.sql.DataSource;

import org.springframework.jdbc.datasource.DelegatingDataSource;

import io.gobridge.mqtt.transaction.SqlError;

/**
 * Lets the statements of a leader fail in each way that a network can make them fail. For
 * one thread at a time.
 */
public final class FaultyStatements {

	/** How often each fault was injected. */
	public final Map<Fault, Integer> injected = new EnumMap<>(Fault.class);

	private final DataSource database;

	private final List<Change> underWay = new ArrayList<>();

	private final Deque<Fault> planned = new ArrayDeque<>();

	private Random random = new Random(0);

	private int percent;

	private Runnable atStatement = () -> {
	};

	public FaultyStatements(DataSource database) {
		this.database = database;
	}

	/** From now on, this share of the statements fails. */
	public void failAtRandom(Random random, int percent) {
		this.random = random;
		this.percent = percent;
	}

	/** Makes the next statement that changes rows fail. */
	public void failNext(Fault fault) {
		this.planned.add(fault);
	}

	/** Runs an action before each statement, and between its effect and its answer. */
	public void atEachStatement(Runnable action) {
		this.atStatement = action;
	}

	/** Runs all statements that {@link Fault#LATE} has delayed. */
	public void deliverAll() {
		while (!this.underWay.isEmpty()) {
			deliver(0);
		}
	}

	/** Discards all delayed statements, as if their server had gone. */
	public void dropAll() {
		this.underWay.clear();
	}

	private void deliver(int index) {
		Change change = this.underWay.remove(index);
		try (Connection connection = this.database.getConnection();
				PreparedStatement statement = connection.prepareStatement(change.sql)) {
			for (int i = 0; i < change.arguments.size(); i++) {
				statement.setObject(i + 1, change.arguments.get(i));
			}
			change.changed.accept(statement.executeUpdate());
		}
		catch (SQLException ex) {
			if (!SqlError.DUPLICATE_KEY.is(ex)) {
				throw new IllegalStateException(ex);
			}
		}
	}

	/**
	 * Returns a data source whose statements get the faults.
	 * @param changed told how many rows each statement has changed
	 */
	public DataSource source(IntConsumer changed) {
		return new DelegatingDataSource(this.database) {

			@Override
			public Connection getConnection() throws SQLException {
				Connection connection = super.getConnection();
				return proxy(Connection.class, (self, method, arguments) -> {
					Object result = call(connection, method, arguments);
					return (result instanceof PreparedStatement statement)
							? faulty(statement, new Change((String) arguments[0], new ArrayList<>(), changed)) : result;
				});
			}

		};
	}

	private PreparedStatement faulty(PreparedStatement statement, Change change) {
		return proxy(PreparedStatement.class, (self, method, arguments) -> {
			if (method.getName().startsWith("execute")) {
				return execute(statement, method, change);
			}
			if (method.getName().equals("setObject")) {
				change.arguments.add(arguments[1]);
			}
			return call(statement, method, arguments);
		});
	}

	private Object execute(PreparedStatement statement, Method method, Change change) throws Throwable {
		if (this.percent > 0 && !this.underWay.isEmpty() && this.random.nextInt(15) == 0) {
			deliver(this.random.nextInt(this.underWay.size()));
		}
		this.atStatement.run();
		Fault fault = choose(method.getName().equals("executeUpdate"));
		if (fault == Fault.LATE) {
			this.underWay.add(change);
		}
		if (fault == Fault.LATE || fault == Fault.NO_EFFECT) {
			throw failure(fault);
		}
		Object result = call(statement, method, null);
		if (result instanceof Integer rows) {
			change.changed.accept(rows);
		}
		this.atStatement.run();
		if (fault == Fault.ANSWER_LOST) {
			throw failure(fault);
		}
		return result;
	}

	private Fault choose(boolean changes) {
		if (changes && !this.planned.isEmpty()) {
			return this.planned.remove();
		}
		if (this.random.nextInt(100) >= this.percent) {
			return null;
		}
		return changes ? Fault.values()[this.random.nextInt(Fault.values().length)] : Fault.NO_EFFECT;
	}

	private SQLException failure(Fault fault) {
		this.injected.merge(fault, 1, Integer::sum);
		return new SQLException("Injected: " + fault, "08006");
	}

	private static <T> T proxy(Class<T> type, InvocationHandler handler) {
		return type
			.cast(Proxy.newProxyInstance(FaultyStatements.class.getClassLoader(), new Class<?>[] { type }, handler));
	}

	private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
		try {
			return method.invoke(target, arguments);
		}
		catch (InvocationTargetException ex) {
			throw ex.getCause();
		}
	}

	/** What becomes of a statement whose sender gets an exception. */
	public enum Fault {

		NO_EFFECT,

		ANSWER_LOST,

		/**
		 * The statement takes effect after its retry, and perhaps after many other
		 * statements.
		 */
		LATE

	}

	private record Change(String sql, List<Object> arguments, IntConsumer changed) {
	}

}
