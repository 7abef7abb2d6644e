<?xml version="1.0" encoding="UTF-8"?>
<configuration>
	<appender name="console" class="ch.qos.logback.core.ConsoleAppender">
		<target>System.err</target>
		<encoder>
			<pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{30} : %msg%n</pattern>
		</encoder>
	</appender>
	<!-- The HiveMQ client warns once for every QoS 0 message that it drops; writing that would be most of its run. -->
	<logger name="com.hivemq.client" level="ERROR" />
	<!-- It warns each time the Kafka benchmark asks for the number of records. -->
	<logger name="org.apache.kafka.clients.consumer.internals.OffsetFetcherUtils" level="ERROR" />
	<root level="WARN">
		<appender-ref ref="console" />
	</root>
</configuration>
