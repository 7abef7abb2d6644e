package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.InboxSettings;
import io.gobridge.mqtt.route.InvalidRouteException;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.session.KeyPrefix;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests which route inherits stored messages when routes are renamed, split or merged. A
 * "peer" is another route that received the same messages, and must not get them twice. A
 * backlog that no route may take is "stranded".
 */
@ExtendWith(OutputCaptureExtension.class)
class BacklogTakeoverTests extends InboxRouterFixture {

	@Test
	void splitGivesEachMessageToTheRouteThatSubscribesToIt(CapturedOutput output) {
		deploy(paused("temperature", "s/+/+"));
		publish("s/1/temperature", "t");
		publish("s/1/humidity", "h");
		publish("s/1/wind", "w");
		deploy(running("temperature", "s/+/temperature"), running("humidity", "s/+/humidity"));

		assertThat(this.handled).containsExactlyInAnyOrder("temperature:t", "humidity:h");
		assertStranded("temperature");
		assertThat(output).contains("Route 'humidity' takes over the backlog of route 'temperature'",
				"Route 'temperature' keeps the part of its backlog");
	}

	@Test
	void routeWithOtherTopicsGetsNoneOfItsBacklog(CapturedOutput output) {
		deploy(paused("route", "s/+/t"));
		publish("s/1/t", "old");
		deploy(running("route", "v2/s/+/t"));
		publish("v2/s/1/t", "new");

		assertThat(this.handled).containsExactly("route:new");
		assertStranded("route");
		assertThat(output).contains("gobridge.mqtt.routes.<id>.formerly=route");
	}

	@ParameterizedTest
	@ValueSource(strings = { "s/+", "s/#", "#", "$share/other/s/+" })
	void renamedPeerDoesNotGetWhatItHasHandled(String filterOfPeer) {
		leaveMailBehind(filterOfPeer);
		deploy(running("archive", filterOfPeer));
		assertStranded("mail");

		this.formerly.put("archive", List.of("store"));
		deploy(running("archive", filterOfPeer));
		assertStranded("mail");

		this.formerly.put("archive", List.of("store", "mail"));
		deploy(running("archive", filterOfPeer));
		assertStranded("mail");
		assertThat(this.handled).isEmpty();

		this.formerly.put("archive", List.of("store"));
		this.formerly.put("post", List.of("mail"));
		deploy(running("archive", filterOfPeer), running("post", "s/#"));
		assertThat(this.handled).containsExactly("post:m");
		assertStranded();
	}

	@Test
	void peerThatIsRenamedInALaterDeploymentInheritsNothing() {
		leaveMailBehind("s/+");
		deploy(running("store", "s/+"));
		deploy(running("archive", "s/+"));
		assertThat(this.handled).isEmpty();
		assertStranded("mail");
	}

	@Test
	void doubtOutlastsTheReturnOfThePeerUntilFormerlyEndsIt() {
		leaveMailBehind("s/+");
		deploy(running("new", "s/+"));
		deploy(running("new", "s/+"), running("store", "s/+"));
		assertThat(this.handled).isEmpty();
		this.formerly.put("new", List.of("mail"));
		deploy(running("new", "s/+"), running("store", "s/+"));
		assertThat(this.handled).containsExactly("new:m");
	}

	@Test
	void inheritedBacklogRemembersThePeersOfItsFirstOwner() {
		leaveMailBehind("s/+");
		this.formerly.put("post", List.of("mail"));
		deploy(paused("post", "s/+"));
		deploy(running("store", "s/+"));
		assertThat(this.handled).isEmpty();
		assertStranded("post");
	}

	@Test
	void routeDoesNotGetItsOwnBacklogIfItHandledThatUnderAFormerId() {
		leaveMailBehind("s/+");
		this.formerly.put("mail", List.of("store"));
		deploy(running("mail", "s/+"));
		assertThat(this.handled).isEmpty();
		assertStranded("mail");
	}

	@Test
	void renamesAndTheirRollbackPassABacklogOnInOrder() {
		deploy(paused("a", "s/+"), running("peer", "#"));
		publish("s/1", "1");
		deploy(paused("b", "s/+"), running("peer", "#"));
		publish("s/1", "2");
		deploy(paused("a", "s/+"), running("peer", "#"));
		this.handled.clear();
		deploy(running("c", "s/+"), running("peer", "#"));
		assertThat(this.handled).containsExactly("c:1", "c:2");
	}

	@ParameterizedTest
	@ValueSource(strings = { "both", "store" })
	void mergedRouteGetsOnceWhatNeitherPartHasHandled(String merged) {
		deploy(paused("store", "s/+"), paused("mail", "s/+"));
		publish("s/1", "1", "2");
		this.formerly.put(merged, Stream.of("store", "mail").filter((id) -> !id.equals(merged)).toList());
		deploy(running(merged, "s/+"));
		assertThat(this.handled).containsExactly(merged + ":1", merged + ":2");
		assertStranded();
	}

	@Test
	void swappedIdsStrandOnlyWhatBothRoutesGot() {
		deploy(paused("a", "s/#"), running("b", "s/t"));
		publish("s/t", "both");
		publish("s/h", "one");
		deploy(running("b", "s/#"), running("a", "s/t"));
		assertThat(this.handled).containsExactly("b:both", "b:one");
		assertStranded("a");
	}

	@ParameterizedTest
	@ValueSource(strings = { "#", "s/1", "$share/group/s/+" })
	void routeWithAnotherFilterInheritsFromARemovedOneOnlyIfItSaysSo(String filter) {
		deploy(paused("old", "s/+"));
		publish("s/1", "m");
		deploy(running("new", filter));
		assertThat(this.handled).isEmpty();
		this.formerly.put("new", List.of("old"));
		deploy(running("new", filter));
		assertThat(this.handled).containsExactly("new:m");
	}

	@Test
	void peerThatNoCheckpointKnewIsKnownAfterACrash() throws IOException {
		start(running("store", "s/+"), paused("mail", "s/+"));
		publish("s/1", "m");
		crash();
		deploy(running("store", "s/+"), paused("mail", "s/+"));
		this.handled.clear();
		deploy(running("archive", "s/+"));
		assertThat(this.handled).isEmpty();
	}

	@Test
	void takeoverContinuesAfterACrash() throws IOException {
		deploy(paused("a", "s/+"));
		publish("s/1", "1", "2");
		start(paused("b", "s/+"));
		publish("s/1", "3");
		crash();
		deploy(running("c", "s/+"));
		assertThat(this.handled).containsExactly("c:1", "c:2", "c:3");
	}

	@Test
	void heirWaitsForAPeerThatIsRegisteredAtRunTime() {
		deploy(paused("old", "s/+"));
		this.registry.register(running("peer", "s/#").build());
		applyRoutes();
		publish("s/1", "1");
		deploy(running("new", "s/+"));
		publish("s/1", "2");
		this.registry.register(running("peer", "s/#").build());
		applyRoutes();
		settle();
		assertThat(this.handled).containsExactly("peer:1", "new:1", "new:2");
	}

	@Test
	void importedBacklogKeepsItsPeers() {
		leaveMailBehind("s/+");
		stop();
		Path other = this.directory.resolve("other");
		move(inbox(), other);
		move(other, inbox());
		deploy(paused("post", "s/+"), running("store", "s/+"));
		assertStranded();
		deploy(running("archive", "s/+"));
		assertThat(this.handled).isEmpty();
		assertStranded("post");
	}

	@Test
	void backlogOfFormat1IsStrandedWithoutItsPeerOrItsFilter() throws IOException {
		FileSystemUtils.copyRecursively(Path.of("src/test/resources/released-data/21927824/inbox/default"), inbox());
		deploy(running("narrower", "old/+"), running("peer", "old/#"));
		deploy(running("renamed", "old/#"));
		assertThat(this.handled).isEmpty();
		this.formerly.put("renamed", List.of("old"));
		deploy(running("renamed", "old/#"), running("peer", "old/#"));
		assertThat(this.handled).containsExactly("renamed:old/a");
	}

	@Test
	void formerIdIsNeitherTheOwnNorThatOfARouteWithTheSameTopics() {
		this.formerly.put("new", List.of("new"));
		assertThatExceptionOfType(InvalidRouteException.class).isThrownBy(() -> deploy(running("new", "a")))
			.withMessageContaining("routes[new].formerly names the route's own id");
		this.formerly.put("new", List.of("old"));
		assertThatExceptionOfType(InvalidRouteException.class)
			.isThrownBy(() -> deploy(running("new", "a"), running("old", "+")))
			.withMessageContaining("routes[new].formerly names 'old', which is still a route");

		deploy(paused("old", "+"));
		publish("a", "m");
		deploy(running("new", "a"), running("rival", "a"), running("old", "b"));
		assertThat(this.handled).containsExactly("new:m");
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 100 })
	void sizeFollowsTheSizingRule(int routes) throws IOException {
		deploy(IntStream.range(100, 100 + routes)
			.mapToObj((number) -> paused("route-" + number, "s/+"))
			.toArray(MqttRouteDefinitionBuilder[]::new));
		publish("s/1", "first");
		long before = Objects.requireNonNull(this.router.inbox()).bytes();
		publish("s/1", "payload");
		settle();

		int perRoute = 60 + "route-100".length() + "s/+".length();
		assertThat(Objects.requireNonNull(this.router.inbox()).bytes() - before)
			.isLessThanOrEqualTo("s/1payload".length() + 100 + routes * perRoute);
		assertThat(Files.size(inbox().resolve("progress-0"))).isLessThan(200 + 200L * routes);
	}

	@Test
	void routesThatCameAndWentAreForgotten() throws IOException {
		deploy(paused("behind", "a"));
		publish("a", "m");
		for (int i = 0; i < 20; i++) {
			this.registry.register(running("passing-" + i, "b").build());
			applyRoutes();
			this.registry.unregister("passing-" + i);
			applyRoutes();
			work();
		}
		stop();
		assertThat(new String(Files.readAllBytes(inbox().resolve("progress-0")), StandardCharsets.ISO_8859_1))
			.contains("behind")
			.doesNotContain("passing");
	}

	private void leaveMailBehind(String filterOfStore) {
		deploy(running("store", filterOfStore), paused("mail", "s/+"));
		publish("s/1", "m");
		assertThat(this.handled).containsExactly("store:m");
		this.handled.clear();
	}

	private void assertStranded(String... routes) {
		assertThat(reported(Reason.INBOX_STRANDED)).containsExactly(routes);
	}

	private static void move(Path from, Path to) {
		try (ClosedInbox source = new ClosedInbox(KeyPrefix.ofConfigured("test"),
				new InboxSettings("test", from, 16 << 20, 1 << 20));
				ClosedInbox target = new ClosedInbox(KeyPrefix.ofConfigured("test"),
						new InboxSettings("test", to, 16 << 20, 1 << 20))) {
			source.moveTo(target);
		}
	}

}
