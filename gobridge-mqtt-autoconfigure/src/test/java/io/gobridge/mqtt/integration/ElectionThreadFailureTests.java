package io.gobridge.mqtt.integration;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Election;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.mockito.ArgumentMatchers;
import org.mockito.Mockito;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

import static org.awaitility.Awaitility.await;

/**
 * An {@link Error} on the election thread is reported and does not end the election.
 */
class ElectionThreadFailureTests {

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void theFailureOfAListenerIsLoggedAndEndsNoThread(CapturedOutput output) {
		LockElection election = new LockElection("test", new DefaultLockRegistry(), "key", "role",
				Duration.ofSeconds(10), SessionClock.SYSTEM, (event) -> {
					throw new IllegalStateException("The context has been closed already");
				});
		election.begin(Mockito.mock(Election.Candidate.class));
		try {
			Awaitility.await().until(() -> output.getAll().contains("a listener of OnGrantedEvent has failed"));
		}
		finally {
			election.end();
		}
	}

	@Test
	void electionContinuesAfterAnError() {
		AtomicBoolean failed = new AtomicBoolean();
		Error error = new InternalError("simulated");
		LockRegistry<Lock> locks = (key) -> new ReentrantLock() {
			@Override
			public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
				if (!failed.getAndSet(true)) {
					throw error;
				}
				return super.tryLock(time, unit);
			}
		};
		Election.Candidate candidate = Mockito.mock();
		LockElection election = new LockElection("test", locks, "key", "role", Duration.ofSeconds(10),
				SessionClock.SYSTEM, (event) -> {
				});
		election.begin(candidate);
		try {
			await().untilAsserted(() -> Mockito.verify(candidate).elected(ArgumentMatchers.any()));
			Mockito.verify(candidate).reachable(ArgumentMatchers.notNull());
		}
		finally {
			election.end().join();
		}
	}

}
