package io.gobridge.mqtt.application.console;

import java.net.URI;
import java.nio.file.Path;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.AbstractApplicationContextRunner;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.tomcat.autoconfigure.actuate.web.server.TomcatReactiveManagementContextAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration;
import org.springframework.boot.web.server.context.ServerPortInfoApplicationContextInitializer;
import org.springframework.boot.web.server.reactive.context.AnnotationConfigReactiveWebServerApplicationContext;
import org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;

/**
 * Runs an application on Tomcat or Netty, with a session that is not started.
 */
public enum WebStack {

	MVC, WEBFLUX;

	public AbstractApplicationContextRunner<?, ?, ?> runner(Path store) {
		AbstractApplicationContextRunner<?, ?, ?> runner = (this == MVC)
				? new WebApplicationContextRunner(AnnotationConfigServletWebServerApplicationContext::new)
				: new ReactiveWebApplicationContextRunner(AnnotationConfigReactiveWebServerApplicationContext::new);
		return runner.withUserConfiguration(Application.class)
			.withInitializer(new ServerPortInfoApplicationContextInitializer())
			.withPropertyValues("server.port=0", "server.address=127.0.0.1", "server.shutdown=immediate",
					"gobridge.mqtt.client-id=operated", "gobridge.mqtt.auto-startup=false",
					"gobridge.mqtt.store.path=" + store);
	}

	public AbstractApplicationContextRunner<?, ?, ?> runnerWithManagementPort(Path store) {
		return runner(store).withPropertyValues("management.server.port=0", "management.server.address=127.0.0.1");
	}

	/**
	 * Returns the URL of a path on the management port, or on the server port if there is
	 * no management port.
	 */
	public static URI url(ApplicationContext context, String path) {
		String port = context.getEnvironment()
			.resolveRequiredPlaceholders("${local.management.port:${local.server.port}}");
		return URI.create("http://127.0.0.1:" + port + path);
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration(exclude = { DataSourceAutoConfiguration.class,
			TomcatReactiveWebServerAutoConfiguration.class, TomcatReactiveManagementContextAutoConfiguration.class })
	static class Application {

	}

}
