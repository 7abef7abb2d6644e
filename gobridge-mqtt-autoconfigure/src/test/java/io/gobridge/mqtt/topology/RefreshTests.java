package io.gobridge.mqtt.topology;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.event.TransactionalEventListenerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** When {@link MqttTopologyManager#refresh()} completes. */
@Tag("slow")
class RefreshTests extends ProviderFixture {

	private final DataSource database = DatabaseKind.H2.createEmpty();

	private final JdbcTemplate sql = new JdbcTemplate(this.database);

	private final TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(this.database));

	@Test
	void refreshesDuringACallShareTheNextOne() {
		RunningTopology instance = start().settled();
		int before = this.calls.get();
		this.answer = (topology) -> {
			routes("a").provide(topology);
			this.gate.join();
		};
		instance.refresh();
		await().until(() -> this.calls.get() > before);
		this.answer = routes("a", "b");
		List<CompletableFuture<List<String>>> seen = Stream
			.generate(() -> instance.refresh().thenApply((none) -> instance.routes()))
			.limit(100)
			.toList();
		instance.refresh().cancel(true);
		this.gate.complete(null);
		assertThat(seen).allSatisfy((routes) -> assertThat(routes.join()).containsExactly("a", "b"));
		assertThat(this.calls).hasValue(before + 2);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aRefreshNeedsNeitherABrokerNorAStartedSession(boolean started) {
		try (ScriptedBroker silent = ScriptedBroker.silent()) {
			RunningTopology instance = start("url=" + silent.url(), "auto-startup=" + started);
			instance.refresh().join();
			this.answer = routes("b");
			instance.refresh().join();
			assertThat(instance.routes()).containsExactly("b");
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aRefreshInATransactionFollowsTheCommitAndCannotBeAwaitedBefore(boolean managerIsBean) {
		RunningTopology instance = startWithTable(managerIsBean);
		CompletableFuture<Void> committed = this.transaction.execute((status) -> {
			CompletableFuture<Void> refresh = instance.refresh();
			insert();
			CompletableFuture.supplyAsync(instance::refresh, (task) -> new Thread(task).start()).join().join();
			assertThat(refresh).isNotDone();
			assertThatIllegalStateException().isThrownBy(refresh::join).withMessageContaining("after the commit");
			assertThatIllegalStateException().isThrownBy(refresh.thenApply((none) -> 1)::get);
			return refresh;
		});
		committed.join();
		assertThat(instance.routes()).containsExactly("row");
	}

	@Test
	void aRollbackFailsTheRefreshWithoutAsking() {
		RunningTopology instance = startWithTable(true);
		int before = this.calls.get();
		CompletableFuture<Void> refresh = this.transaction.execute((status) -> {
			status.setRollbackOnly();
			return instance.refresh();
		});
		assertThatThrownBy(refresh::join).hasMessageContaining("rolled back");
		assertThat(this.calls).hasValue(before);
	}

	@Test
	void anAfterCommitCallbackMayWaitForARefresh() {
		RunningTopology instance = startWithTable(true);
		this.transaction.executeWithoutResult((status) -> {
			insert();
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

				@Override
				public void afterCommit() {
					instance.refresh().join();
				}

			});
		});
		assertThat(instance.routes()).containsExactly("row");
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aTransactionalEventListenerMayWaitForARefresh(boolean managerIsBean) {
		RunningTopology instance = startWithTable(managerIsBean);
		this.transaction.executeWithoutResult((status) -> {
			insert();
			instance.context().publishEvent("inserted");
		});
		assertThat(instance.routes()).containsExactly("row");
	}

	@Test
	void aProviderThatWaitsForARefreshFailsWithTheRemedy() {
		RunningTopology instance = start().settled();
		this.answer = (topology) -> instance.refresh().join();
		assertThatThrownBy(instance.refresh()::join).hasMessageContaining("A provider cannot use refresh()");
	}

	@Test
	void aRefreshBeforeTheStartFollowsItAndCannotBlockIt() {
		RunningTopology instance = start(application(Early.class));
		instance.bean(Early.class).refresh.join();
		assertThat(instance.routes()).containsExactly("a");
	}

	@Test
	void aRefreshFailsOnceTheContextHasClosed() {
		RunningTopology instance = start();
		MqttTopologyManager manager = instance.bean(MqttTopologyManager.class);
		instance.close();
		assertThatThrownBy(manager.refresh()::join).hasMessageContaining("has stopped");
	}

	@Test
	void refreshesCompleteWhileTheSessionStopsAndStarts() {
		this.answer = (topology) -> routes("r" + this.calls.get() % 3).provide(topology);
		RunningTopology instance = start();
		MqttSession session = instance.bean(MqttSession.class);
		for (int i = 0; i < 20; i++) {
			CompletableFuture<Void> restart = session.stop().thenCompose((none) -> session.start());
			while (!restart.isDone()) {
				assertThat(instance.refresh()).succeedsWithin(Duration.ofMinutes(1));
			}
			restart.join();
		}
	}

	@Test
	void aCallbackMayWaitForAnotherRefresh() {
		this.answer = (topology) -> this.gate.join();
		RunningTopology instance = start();
		CompletableFuture<Void> both = instance.refresh().thenRun(() -> instance.refresh().join());
		this.gate.complete(null);
		await().untilAsserted(() -> assertThat(both).isCompleted());
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aHandlerMayWaitForTheRefreshThatEditsOrRemovesItsRoute(boolean removes) {
		RunningTopology instance = start();
		this.answer = (topology) -> topology.route("a", (route) -> route.topic("a/#").handler((delivery) -> {
			this.answer = removes ? routes()
					: (next) -> next.route("a", on("a/#").andThen((edited) -> edited.concurrency(3)));
			instance.refresh().get();
			this.handled.add(delivery.topic());
		}));
		instance.settled();
		assertHandles("a/1");
	}

	private RunningTopology startWithTable(boolean managerIsBean) {
		this.sql.execute("CREATE TABLE PANEL (ID VARCHAR(9))");
		this.answer = (topology) -> this.sql.queryForList("SELECT ID FROM PANEL", String.class)
			.forEach((id) -> topology.route(id, on(id)));
		TestApplication application = application(AfterInsert.class, TransactionalEventListenerFactory.class);
		if (managerIsBean) {
			application.bean(PlatformTransactionManager.class, this.transaction.getTransactionManager());
		}
		return start(application).settled();
	}

	private void insert() {
		this.sql.update("INSERT INTO PANEL VALUES ('row')");
	}

	record AfterInsert(MqttTopologyManager manager) {

		@TransactionalEventListener
		void refresh(String event) {
			this.manager.refresh().join();
		}

	}

	static class Early {

		final CompletableFuture<Void> refresh;

		Early(MqttTopologyManager manager) {
			this.refresh = manager.refresh();
			assertThatIllegalStateException().isThrownBy(this.refresh::join).withMessageContaining("ApplicationRunner");
		}

	}

}
