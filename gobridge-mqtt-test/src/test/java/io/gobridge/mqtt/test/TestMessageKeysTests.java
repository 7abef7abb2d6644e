package io.gobridge.mqtt.test;

import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;

import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.key.MessageKeys.Key;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class TestMessageKeysTests {

	private final MessageKeys keys = new TestMessageKeys(new DefaultListableBeanFactory()).open("default", null);

	@Test
	void keyIsReusedEvenIfItsFirstHandlerIsStillRunningOnAnotherLane() throws Exception {
		FutureTask<List<Verdict>> second = new FutureTask<>(
				() -> this.keys.transact(keyWithPayload(2), false, (verdicts) -> verdicts));
		Thread otherLane = new Thread(second);
		List<Verdict> first = this.keys.transact(keyWithPayload(1), false, (verdicts) -> {
			otherLane.start();
			await().until(() -> second.isDone() || otherLane.getState() == Thread.State.WAITING);
			return verdicts;
		});
		assertThat(first).containsExactly(Verdict.NEW);
		assertThat(second.get(10, TimeUnit.SECONDS)).containsExactly(Verdict.REUSED);
	}

	private static List<Key> keyWithPayload(int payload) {
		return List.of(new Key(new byte[] { 1 }, new byte[] { (byte) payload }, 0, "order-1", List.of(), 0));
	}

}
