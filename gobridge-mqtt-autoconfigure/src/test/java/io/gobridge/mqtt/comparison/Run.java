package io.gobridge.mqtt.comparison;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.comparison.RouteSettings.Grouping;
import io.gobridge.mqtt.route.MqttBatchException;

/**
 * The handler of a case in one application, with the calls that it got and the effects
 * that they left.
 */
final class Run implements AutoCloseable {

	private static final AtomicInteger IDS = new AtomicInteger();

	final int id = IDS.incrementAndGet();

	final Case subject;

	final Beans beans;

	final Publisher publisher;

	final List<Call> calls = new CopyOnWriteArrayList<>();

	final List<Effect> published = new CopyOnWriteArrayList<>();

	/** Whether the application has been repaired for a redrive. */
	volatile boolean repaired;

	Run(Case subject, Beans beans, Publisher publisher) {
		this.subject = subject;
		this.beans = beans;
		this.publisher = publisher;
		beans.handlers().runs().put(this.id, this);
	}

	void handle(List<Payload> payloads) throws Exception {
		Call call = new Call(this, payloads);
		this.calls.add(call);
		call.handle(() -> runSteps(call));
	}

	private void runSteps(Call call) throws Exception {
		Grouping grouping = this.subject.route().grouping();
		if (grouping == Grouping.BY_STEP) {
			for (Step step : this.subject.steps()) {
				step.runForAll(call, call.messages);
			}
			return;
		}
		for (int i = 0; i < call.messages.size(); i++) {
			try {
				Step.runAll(this.subject.steps(), call, call.messages.get(i));
			}
			catch (Exception ex) {
				throw (grouping == Grouping.NAMING_THE_INDEX) ? new MqttBatchException(i, ex) : ex;
			}
		}
	}

	/** Returns the committed rows and the publishes. */
	Effects effects() {
		List<Effect> effects = new ArrayList<>(this.published);
		effects.addAll(this.beans.jdbc()
			.query("select attempt, message, name from entry where run = ?",
					(row, index) -> new Effect(row.getInt(1), row.getInt(2), row.getString(3)), this.id));
		return new Effects(effects);
	}

	@Override
	public void close() {
		this.beans.handlers().runs().remove(this.id);
	}

	interface Publisher {

		void publish(Run run, Effect effect, boolean durable);

	}

	record Effects(List<Effect> all) {

		/** Returns the sorted names of what a call has left for a message. */
		List<String> of(Call call, int message) {
			return this.all.stream()
				.filter((effect) -> effect.call() == call.id && effect.message() == message)
				.map(Effect::name)
				.sorted()
				.toList();
		}

	}

}
