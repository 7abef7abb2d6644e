<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
		xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>io.gobridge</groupId>
		<artifactId>gobridge-mqtt-parent</artifactId>
		<version>0.1.0-SNAPSHOT</version>
		<relativePath>../pom.xml</relativePath>
	</parent>
	<artifactId>gobridge-mqtt-benchmarks</artifactId>
	<name>GoBridge MQTT :: Benchmarks</name>
	<description>Side-by-side throughput against peers, and JMH; never deployed</description>

	<properties>
		<maven.deploy.skip>true</maven.deploy.skip>
		<maven.install.skip>true</maven.install.skip>
		<hivemq-mqtt-client.version>1.4.2</hivemq-mqtt-client.version>
		<hdrhistogram.version>2.2.2</hdrhistogram.version>
		<exec-maven-plugin.version>3.8.1</exec-maven-plugin.version>
		<maven-dependency-plugin.version>3.11.0</maven-dependency-plugin.version>
		<!-- Options of the side-by-side run, to be overridden with -D on the command line; see README.md. -->
		<bench.direction>in</bench.direction>
		<bench.contenders>all</bench.contenders>
		<bench.qos>auto</bench.qos>
		<bench.runs>5</bench.runs>
		<bench.messages>auto</bench.messages>
		<bench.seconds>2</bench.seconds>
		<bench.warmup>4</bench.warmup>
		<bench.receive-maximum>192</bench.receive-maximum>
		<bench.topics>1</bench.topics>
		<bench.payload>128</bench.payload>
		<bench.threads>1,8</bench.threads>
		<bench.rates>auto</bench.rates>
		<bench.baseline />
		<bench.forks>5</bench.forks>
		<bench.jvm.args>-Xms1g -Xmx1g</bench.jvm.args>
		<!-- Further options of the end-to-end run. -->
		<bench.parts>all</bench.parts>
		<bench.scale>1</bench.scale>
		<bench.kills>3</bench.kills>
		<bench.deployments>20</bench.deployments>
		<bench.patience>5</bench.patience>
		<bench.at-once.windows>60000</bench.at-once.windows>
		<bench.delay>1</bench.delay>
		<bench.intake.delay>20</bench.intake.delay>
		<bench.stored-keys>10000000</bench.stored-keys>
		<bench.backlog.seconds>600</bench.backlog.seconds>
		<bench.backlog.route>batch</bench.backlog.route>
		<bench.takeover.messages>500000</bench.takeover.messages>
		<bench.kept>1000000</bench.kept>
		<bench.growth.seconds>1800</bench.growth.seconds>
		<bench.requests>20</bench.requests>
		<bench.routes>1000,3000,10000</bench.routes>
		<bench.sessions>20,200</bench.sessions>
		<bench.devices>5000</bench.devices>
		<bench.busy-session.routes>1000</bench.busy-session.routes>
		<bench.app.args />
		<bench.keep>false</bench.keep>
		<!-- Further options of the Kafka run. -->
		<bench.kafka.parts>bridges,workers</bench.kafka.parts>
		<bench.kafka.windows>2000,10000,50000</bench.kafka.windows>
		<startup.runs>9</startup.runs>
		<startup.jvm.args />
		<!-- What JMH gets as its command line. -->
		<jmh.args>.*</jmh.args>
	</properties>

	<dependencies>
		<dependency>
			<groupId>io.gobridge</groupId>
			<artifactId>gobridge-mqtt-starter</artifactId>
		</dependency>
		<dependency>
			<groupId>org.eclipse.paho</groupId>
			<artifactId>org.eclipse.paho.mqttv5.client</artifactId>
		</dependency>
		<dependency>
			<groupId>org.springframework.integration</groupId>
			<artifactId>spring-integration-mqtt</artifactId>
		</dependency>
		<dependency>
			<groupId>com.hivemq</groupId>
			<artifactId>hivemq-mqtt-client</artifactId>
			<version>${hivemq-mqtt-client.version}</version>
		</dependency>
		<dependency>
			<groupId>org.hdrhistogram</groupId>
			<artifactId>HdrHistogram</artifactId>
			<version>${hdrhistogram.version}</version>
		</dependency>
		<dependency>
			<groupId>org.openjdk.jmh</groupId>
			<artifactId>jmh-core</artifactId>
		</dependency>
		<dependency>
			<!-- Provided, like the next: only the end-to-end profile has JDBC on its class path. -->
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-jdbc</artifactId>
			<scope>provided</scope>
		</dependency>
		<dependency>
			<groupId>org.postgresql</groupId>
			<artifactId>postgresql</artifactId>
			<scope>provided</scope>
		</dependency>
		<dependency>
			<!-- Only the kafka profile has it on its class path. -->
			<groupId>org.apache.kafka</groupId>
			<artifactId>kafka-clients</artifactId>
			<scope>provided</scope>
		</dependency>
		<dependency>
			<!-- Like the next, only for the applications that have endpoints; see web-classpath below. -->
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-webmvc</artifactId>
			<scope>provided</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-actuator</artifactId>
			<scope>provided</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-test</artifactId>
			<scope>test</scope>
		</dependency>
	</dependencies>

	<build>
		<plugins>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-compiler-plugin</artifactId>
				<configuration>
					<annotationProcessorPaths combine.children="append">
						<path>
							<groupId>org.openjdk.jmh</groupId>
							<artifactId>jmh-generator-annprocess</artifactId>
							<version>${jmh.version}</version>
						</path>
					</annotationProcessorPaths>
				</configuration>
			</plugin>
		</plugins>
		<pluginManagement>
			<plugins>
				<plugin>
					<groupId>org.codehaus.mojo</groupId>
					<artifactId>exec-maven-plugin</artifactId>
					<version>${exec-maven-plugin.version}</version>
					<configuration>
						<executable>${java.home}/bin/java</executable>
					</configuration>
				</plugin>
			</plugins>
		</pluginManagement>
	</build>

	<profiles>
		<profile>
			<!-- mvn -B -q -pl benchmarks -am -Dmaven.test.skip -Pside-by-side package -->
			<id>side-by-side</id>
			<build>
				<plugins>
					<plugin>
						<groupId>org.codehaus.mojo</groupId>
						<artifactId>exec-maven-plugin</artifactId>
						<executions>
							<execution>
								<id>side-by-side</id>
								<phase>package</phase>
								<goals>
									<goal>exec</goal>
								</goals>
								<configuration>
									<commandlineArgs>${bench.jvm.args} -Dbench.direction=${bench.direction} -Dbench.contenders=${bench.contenders} -Dbench.qos=${bench.qos} -Dbench.runs=${bench.runs} -Dbench.messages=${bench.messages} -Dbench.seconds=${bench.seconds} -Dbench.warmup=${bench.warmup} -Dbench.receive-maximum=${bench.receive-maximum} -Dbench.topics=${bench.topics} -Dbench.payload=${bench.payload} -Dbench.threads=${bench.threads} -Dbench.rates=${bench.rates} &quot;-Dbench.baseline=${bench.baseline}&quot; -Dbench.forks=${bench.forks} -cp %classpath io.gobridge.mqtt.benchmarks.SideBySide</commandlineArgs>
								</configuration>
							</execution>
						</executions>
					</plugin>
				</plugins>
			</build>
		</profile>
		<profile>
			<!-- mvn -B -q -pl benchmarks -am -Dmaven.test.skip -Pend-to-end package -->
			<id>end-to-end</id>
			<dependencies>
				<dependency>
					<groupId>org.springframework.boot</groupId>
					<artifactId>spring-boot-starter-jdbc</artifactId>
					<scope>compile</scope>
				</dependency>
				<dependency>
					<groupId>org.postgresql</groupId>
					<artifactId>postgresql</artifactId>
					<scope>compile</scope>
				</dependency>
			</dependencies>
			<build>
				<plugins>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-dependency-plugin</artifactId>
						<version>${maven-dependency-plugin.version}</version>
						<executions>
							<execution>
								<id>web-classpath</id>
								<phase>compile</phase>
								<goals>
									<goal>build-classpath</goal>
								</goals>
								<configuration>
									<includeScope>provided</includeScope>
									<outputFile>${project.build.outputDirectory}/web-classpath.txt</outputFile>
								</configuration>
							</execution>
						</executions>
					</plugin>
					<plugin>
						<groupId>org.codehaus.mojo</groupId>
						<artifactId>exec-maven-plugin</artifactId>
						<executions>
							<execution>
								<id>end-to-end</id>
								<phase>package</phase>
								<goals>
									<goal>exec</goal>
								</goals>
								<configuration>
									<commandlineArgs>${bench.jvm.args} -Dbench.parts=${bench.parts} -Dbench.contenders=${bench.contenders} -Dbench.runs=${bench.runs} -Dbench.seconds=${bench.seconds} -Dbench.warmup=${bench.warmup} -Dbench.receive-maximum=${bench.receive-maximum} -Dbench.scale=${bench.scale} -Dbench.kills=${bench.kills} -Dbench.deployments=${bench.deployments} -Dbench.patience=${bench.patience} -Dbench.at-once.windows=${bench.at-once.windows} -Dbench.payload=${bench.payload} -Dbench.delay=${bench.delay} -Dbench.intake.delay=${bench.intake.delay} -Dbench.stored-keys=${bench.stored-keys} -Dbench.messages=${bench.messages} -Dbench.backlog.seconds=${bench.backlog.seconds} -Dbench.backlog.route=${bench.backlog.route} -Dbench.takeover.messages=${bench.takeover.messages} -Dbench.kept=${bench.kept} -Dbench.growth.seconds=${bench.growth.seconds} -Dbench.requests=${bench.requests} -Dbench.routes=${bench.routes} -Dbench.sessions=${bench.sessions} -Dbench.devices=${bench.devices} -Dbench.busy-session.routes=${bench.busy-session.routes} &quot;-Dbench.app.args=${bench.app.args}&quot; -Dbench.keep=${bench.keep} &quot;-Dbench.baseline=${bench.baseline}&quot; -cp %classpath io.gobridge.mqtt.benchmarks.EndToEnd</commandlineArgs>
								</configuration>
							</execution>
						</executions>
					</plugin>
				</plugins>
			</build>
		</profile>
		<profile>
			<!-- mvn -B -q -pl benchmarks -am -Dmaven.test.skip -Pkafka package -->
			<id>kafka</id>
			<dependencies>
				<dependency>
					<!-- Has the sample's jar built first, and brings Kafka's server. -->
					<groupId>io.gobridge</groupId>
					<artifactId>gobridge-mqtt-sample-kafka-bridge</artifactId>
					<version>${project.version}</version>
					<scope>runtime</scope>
				</dependency>
			</dependencies>
			<build>
				<plugins>
					<plugin>
						<groupId>org.codehaus.mojo</groupId>
						<artifactId>exec-maven-plugin</artifactId>
						<executions>
							<execution>
								<id>kafka</id>
								<phase>package</phase>
								<goals>
									<goal>exec</goal>
								</goals>
								<configuration>
									<classpathScope>test</classpathScope>
									<commandlineArgs>${bench.jvm.args} -Dlogback.statusListenerClass=ch.qos.logback.core.status.NopStatusListener -Dbench.kafka.parts=${bench.kafka.parts} -Dbench.kafka.windows=${bench.kafka.windows} -Dbench.runs=${bench.runs} -Dbench.seconds=${bench.seconds} -Dbench.warmup=${bench.warmup} &quot;-Dbench.app.args=${bench.app.args}&quot; -Dbench.keep=${bench.keep} &quot;-Dbench.kafka.sample=${project.basedir}/../samples/kafka-bridge/target/gobridge-mqtt-sample-kafka-bridge-${project.version}.jar&quot; -cp %classpath io.gobridge.mqtt.benchmarks.KafkaComparison</commandlineArgs>
								</configuration>
							</execution>
						</executions>
					</plugin>
				</plugins>
			</build>
		</profile>
		<profile>
			<!-- mvn -B -q -pl benchmarks -am -Dmaven.test.skip -Pstartup package -->
			<id>startup</id>
			<build>
				<plugins>
					<plugin>
						<groupId>org.codehaus.mojo</groupId>
						<artifactId>exec-maven-plugin</artifactId>
						<executions>
							<execution>
								<id>startup</id>
								<phase>package</phase>
								<goals>
									<goal>exec</goal>
								</goals>
								<configuration>
									<commandlineArgs>-Dstartup.runs=${startup.runs} &quot;-Dstartup.jvm.args=${startup.jvm.args}&quot; -cp %classpath io.gobridge.mqtt.benchmarks.StartupCost</commandlineArgs>
								</configuration>
							</execution>
						</executions>
					</plugin>
				</plugins>
			</build>
		</profile>
		<profile>
			<!-- mvn -B -q -pl benchmarks -am -Dmaven.test.skip -Pjmh package -Djmh.args="TopicTrie.* -prof gc" -->
			<id>jmh</id>
			<build>
				<plugins>
					<plugin>
						<groupId>org.codehaus.mojo</groupId>
						<artifactId>exec-maven-plugin</artifactId>
						<executions>
							<execution>
								<id>jmh</id>
								<phase>package</phase>
								<goals>
									<goal>exec</goal>
								</goals>
								<configuration>
									<commandlineArgs>-cp %classpath org.openjdk.jmh.Main ${jmh.args}</commandlineArgs>
								</configuration>
							</execution>
						</executions>
					</plugin>
				</plugins>
			</build>
		</profile>
	</profiles>
</project>
