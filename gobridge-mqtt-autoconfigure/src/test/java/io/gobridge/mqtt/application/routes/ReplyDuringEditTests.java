package io.gobridge.mqtt.application.routes;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.session.ProblemKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.messaging.handler.annotation.SendTo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A route is edited while the reply of its handler waits for the broker. */
@Tag("slow")
@Timeout(120)
@EnabledIfMosquitto
class ReplyDuringEditTests extends PanelFixture {

	@Test
	void handlerWhoseReplyWaitsIsNotRepeatedByTheNewVersion() {
		this.device.subscribe("replies", 1);
		try (TcpTap tap = TcpTap.to(this.broker.port())) {
			application("resilient", "url=" + tap.url(), "publish.timeout=200ms").run((context) -> {
				MqttRouteDefinitionBuilder route = route("requests", "requests").handler(this, "answer");
				routes(context).register(route.build()).join();
				routes(context).pause("requests");
				publish("requests", "1");
				await().until(() -> engine(context).router().backlog() == 1 && engine(context).router().isIdle());
				engine(context).template()
					.publish("behind/the/acknowledgement", "")
					.exceptionally((failure) -> null)
					.join();
				tap.refuse();
				tap.cutAll();
				await().until(() -> engine(context).session().snapshot().connectedAt() == null);
				routes(context).resume("requests");
				await().until(() -> engine(context).degradations().has(ProblemKind.OUTAGE, "requests"));
				CompletableFuture<Void> replaced = routes(context).replace(route.concurrency(2).build());
				await().during(Duration.ofSeconds(2)).until(() -> handled("requests").size() == 1);
				tap.welcome();
				replaced.join();
				await().until(() -> this.device.count() > 0);
				assertThat(handledUntilNow("requests", "requests")).containsExactly("1");
			});
		}
	}

	@SendTo("replies")
	String answer(String question) {
		handled("requests").add(question);
		return "answer";
	}

}
