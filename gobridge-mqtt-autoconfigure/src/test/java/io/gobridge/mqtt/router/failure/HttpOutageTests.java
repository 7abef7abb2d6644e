package io.gobridge.mqtt.router.failure;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/** Which answers of an HTTP service count as an outage, with Spring's clients. */
@Tag("slow")
class HttpOutageTests {

	private static HttpServer server;

	@BeforeAll
	static void start() throws IOException {
		server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
		server.createContext("/", (exchange) -> {
			exchange.sendResponseHeaders(Integer.parseInt(exchange.getRequestURI().getPath().substring(1)), -1);
			exchange.close();
		});
		server.start();
	}

	@AfterAll
	static void stop() {
		server.stop(0);
	}

	@ParameterizedTest
	@CsvSource({ "429,true", "502,true", "503,true", "504,true", "400,false", "404,false", "500,false", "501,false" })
	@SuppressWarnings("removal")
	void onlyARefusalCountsAndOnlyWithTheKey(int status, boolean outage) {
		String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/" + status + "?token=a-secret";
		RestClient rest = RestClient.builder().requestFactory(new SimpleClientHttpRequestFactory()).build();
		WebClient web = WebClient.builder().clientConnector(new JdkClientHttpConnector()).build();
		List<Throwable> failures = List.of(catchThrowable(() -> new RestTemplate().getForObject(url, String.class)),
				catchThrowable(() -> rest.get().uri(url).retrieve().toBodilessEntity()),
				catchThrowable(() -> web.get().uri(url).retrieve().toBodilessEntity().toFuture().join()));
		assertThat(failures).allSatisfy((failure) -> {
			assertThat(new OutageFailures(List.of(), true).contains(failure)).isEqualTo(outage);
			assertThat(new OutageFailures(List.of(), false).contains(failure)).isFalse();
			assertThat(OutageFailures.describe(failure)).doesNotContain("a-secret");
		});
	}

}
