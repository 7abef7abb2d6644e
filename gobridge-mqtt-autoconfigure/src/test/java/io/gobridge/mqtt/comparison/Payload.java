package io.gobridge.mqtt.comparison;

/** A message of a run. Its setter is application code, so it notes when it ran. */
public class Payload {

	private int run;

	private int number;

	Activity setter;

	public int getRun() {
		return this.run;
	}

	public void setRun(int run) {
		this.run = run;
	}

	public int getNumber() {
		return this.number;
	}

	public void setNumber(int number) {
		this.number = number;
		this.setter = Activity.since(System.nanoTime(), "the setter", number);
	}

}
