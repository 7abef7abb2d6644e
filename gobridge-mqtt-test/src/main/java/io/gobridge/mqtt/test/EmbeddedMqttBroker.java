package io.gobridge.mqtt.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives a test class with a Spring application context, such as a
 * {@code @SpringBootTest}, an MQTT 5 broker of its own: HiveMQ CE in the same virtual
 * machine, see {@link EmbeddedHiveMq}. All sessions of the application connect to it
 * regardless of their properties, since the address comes from an
 * {@link io.gobridge.mqtt.autoconfigure.MqttConnectionDetails} bean. Sessions that would
 * use the same client identifier there add their names to it. A session that would still
 * connect beyond the loopback interface fails the test.
 * <p>
 * The broker is a bean of type {@link MqttTestBroker}, for {@code @Autowired} fields and
 * for parameters of test methods. It starts before any MQTT session of the application.
 * When the context is closed, it is shut down and its files are removed after the last
 * session has stopped. Test classes that share a cached context also share the broker,
 * its sessions and retained messages. After each test method the
 * {@link MqttTestBroker#received(String) received} messages are cleared, unless another
 * method with the same context is running at that moment, and a stopped broker is
 * restarted.
 * <p>
 * The annotation may be on a superclass, on an enclosing class unless
 * {@code @NestedTestConfiguration} says otherwise, or on an annotation of your own.
 * <p>
 * What the sessions keep across restarts (such as inbox and dead letters) is in a
 * temporary folder that is removed with the context, unless the test itself or its test
 * resources set {@code gobridge.mqtt.store.path}. Only they can set
 * {@code store.import-from}. Stores in a database stay there, with a warning unless it is
 * in memory: use a database that no running application uses, or the test will take over
 * messages waiting in it. A replicated session has a lease and an inbox of its own in
 * each context, so it always leads.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(MqttTestBrokerParameterResolver.class)
public @interface EmbeddedMqttBroker {

	/**
	 * The port to listen on. Test classes with different ports do not share a context.
	 * @return the port, 0 for a free one
	 */
	int port() default 0;

}
