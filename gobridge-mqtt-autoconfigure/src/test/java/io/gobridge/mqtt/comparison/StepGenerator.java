package io.gobridge.mqtt.comparison;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.gobridge.mqtt.comparison.RouteSettings.Grouping;
import io.gobridge.mqtt.comparison.Write.Form;

import org.springframework.transaction.annotation.Propagation;

/** Chooses the steps of one handler. */
final class StepGenerator {

	/** How deep inner transactions nest. */
	static final int DEPTH = 2;

	private final Dice dice;

	private final Platform platform;

	private final RouteSettings route;

	private final List<Integer> messages;

	private final boolean redrives;

	private int names;

	StepGenerator(Dice dice, Platform platform, RouteSettings route, List<Integer> messages, boolean redrives) {
		this.dice = dice;
		this.platform = platform;
		this.route = route;
		this.messages = messages;
		this.redrives = redrives;
	}

	List<Step> handler() {
		// The usual batch handler stores all its messages with one JDBC batch.
		if (this.route.grouping() == Grouping.BY_STEP && this.route.hasTransaction() && this.dice.percent(30)) {
			return List.of(new BatchWrite(name("row"), this.dice.between(1, 2), fault()));
		}
		return (this.route.hasTransaction() && this.dice.percent(12)) ? idempotencyKey() : steps(0, 4);
	}

	private List<Step> steps(int depth, int most) {
		return Stream.generate(() -> step(depth)).limit(this.dice.between((depth == 0) ? 2 : 1, most)).toList();
	}

	private Step step(int depth) {
		return switch (this.dice.between(1, 20)) {
			case 1, 2, 3 -> write(fault());
			case 4, 5, 6 ->
				new BatchWrite(name("row"), this.dice.between(1, 2), this.dice.percent(60) ? fault() : Fault.NONE);
			case 7, 8, 9, 10, 11 -> (depth < DEPTH) ? inner(depth + 1) : write(fault());
			case 12 -> afterCommit();
			case 13, 14 -> publish();
			case 15, 16 -> new Throw(trigger(), this.dice.percent(40));
			case 17 -> (DocumentedDifferences.ddlMayDoubleRows(this.platform, this.route) || this.dice.percent(40))
					? new Select() : new CreateTable(trigger());
			default -> write(Fault.NONE);
		};
	}

	private Step inner(int depth) {
		Propagation propagation = this.dice.percent(50) ? this.dice.oneOf(List.of(Propagation.values()))
				: this.dice.oneOf(List.of(Propagation.REQUIRED, Propagation.REQUIRES_NEW, Propagation.NESTED));
		return new Inner(propagation, this.dice.percent(20) ? idempotencyKey() : steps(depth, 3),
				this.dice.percent(40));
	}

	/** The usual idempotency key: a caught duplicate that is the only write. */
	private List<Step> idempotencyKey() {
		List<Step> steps = new ArrayList<>();
		if (this.dice.percent(30)) {
			steps.add(new Select());
		}
		steps.add(write(new Fault(trigger(), true, true)));
		if (this.dice.percent(40)) {
			steps.add(this.dice.percent(50) ? afterCommit() : new Publish(name("publish"), false));
		}
		return steps;
	}

	private Step afterCommit() {
		boolean byEvent = this.dice.percent(60);
		Step work = this.dice.percent(50) ? publish()
				: new Inner(Propagation.REQUIRES_NEW, List.of(write(Fault.NONE)), false);
		boolean mayThrow = byEvent || !DocumentedDifferences.differsIfCallbackThrows(this.route);
		return new AfterCommit(byEvent,
				(mayThrow && this.dice.percent(30)) ? List.of(new Throw(trigger(), false), work) : List.of(work));
	}

	private Step publish() {
		return new Publish(name("publish"), this.dice.percent(50));
	}

	private Step write(Fault fault) {
		List<Form> forms = new ArrayList<>(List.of(Form.PREPARED, Form.PREPARED, Form.PREPARED, Form.STATEMENT));
		if (this.platform.isPostgreSql()) {
			forms.addAll(List.of(Form.RETURNING, Form.IN_QUERY, Form.COPY));
		}
		if (this.platform.jpa) {
			forms.addAll(List.of(Form.SAVE, Form.SAVE, Form.SAVE_AND_FLUSH, Form.SAVE_AND_FLUSH));
		}
		return new Write(name("row"), this.dice.oneOf(forms), fault);
	}

	private Fault fault() {
		return new Fault(trigger(), this.dice.percent(65), this.dice.percent(65));
	}

	private Trigger trigger() {
		List<Integer> live = this.dice.someOf(this.messages, this.dice.oneOf(List.of(0, 30, 70)));
		live = live.isEmpty() ? List.of(this.dice.oneOf(this.messages)) : live;
		return new Trigger(live, this.dice.someOf(live, this.redrives ? 30 : 0));
	}

	private String name(String kind) {
		return kind + ++this.names;
	}

}
