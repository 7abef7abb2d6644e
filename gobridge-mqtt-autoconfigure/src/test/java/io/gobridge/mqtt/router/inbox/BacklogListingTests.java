package io.gobridge.mqtt.router.inbox;

import java.util.List;

import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogCursor;
import io.gobridge.mqtt.inbox.queue.BacklogPage;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests listing a route's backlog page by page, while the inbox changes. */
class BacklogListingTests extends BacklogFixture {

	@Test
	void idsOutlastARewriteAndARestart() {
		deploy(paused("route", "a/#"), running("other", "a/#"));
		publishNumbers(0, 100);
		List<Long> odd = ids(page(new BacklogCursor(selection("route", "a/odd"), 0), 100));
		assertThat(odd).hasSize(50).isSorted();
		discard("route", "a/even");
		deploy(running("other", "a/#"));
		assertThat(ids(page(new BacklogCursor(selection("route", null), 0), 100))).isEqualTo(odd);
		assertThat(ids(page(new BacklogCursor(selection("route", null), odd.get(9)), 5)))
			.isEqualTo(odd.subList(10, 15));
		assertThat(page(new BacklogCursor(selection("other", null), 0), 100).messages()).isEmpty();
	}

	@Test
	void cursorContinuesAfterItsSegmentIsReplacedAndEndsWhereItBegan() {
		deploy(paused("route", "a/#"));
		publishNumbers(0, 100);
		BacklogCursor cursor = new BacklogCursor(selection("route", null), 0);
		assertThat(page(cursor, 40).more()).isTrue();
		discard("route", "a/even");
		publishNumbers(100, 110);
		BacklogPage rest = page(cursor, 30);
		assertThat(rest.messages()).hasSize(30).allMatch((message) -> message.delivery().topic().equals("a/odd"));
		assertThat(rest.more()).isFalse();
	}

	@Test
	void requestsFailOnceTheSessionIsStopped() {
		deploy(paused("route", "a/#"));
		BacklogControl control = control();
		BacklogCount count = count(selection("route", null));
		stop();
		assertThat(control.scanner().page(new BacklogCursor(selection("route", null), 0), 1))
			.isCompletedExceptionally();
		assertThat(control.discard(count).stored()).isCompletedExceptionally();
	}

	private BacklogPage page(BacklogCursor cursor, int limit) {
		return answer(control().scanner().page(cursor, limit));
	}

	private static List<Long> ids(BacklogPage page) {
		return page.messages().stream().map(BacklogPage.Message::sequence).toList();
	}

}
