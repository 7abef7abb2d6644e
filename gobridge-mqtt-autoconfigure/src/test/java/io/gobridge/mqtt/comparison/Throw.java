package io.gobridge.mqtt.comparison;

/** Throws for some messages. */
record Throw(Trigger trigger, boolean checked) implements Step {

	@Override
	public void run(Call call, int message) throws Exception {
		if (this.trigger.fires(call, message)) {
			throw this.checked ? new Exception("checked") : new IllegalArgumentException("unchecked");
		}
	}

	@Override
	public String toString() {
		return "throw " + (this.checked ? "checked " : "unchecked ") + this.trigger;
	}

}
