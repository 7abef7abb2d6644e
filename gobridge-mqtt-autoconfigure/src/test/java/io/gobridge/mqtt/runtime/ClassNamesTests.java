package io.gobridge.mqtt.runtime;

import java.util.ArrayList;
import java.util.List;

import javax.sql.DataSource;

import org.junit.jupiter.api.Test;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link ClassNames}. */
class ClassNamesTests {

	@Test
	void aNamedClassHasItsSimpleName() {
		assertThat(List.of(ArrayList.class, Thread.State.class, byte[].class, int.class)).map(ClassNames::of)
			.containsExactly("ArrayList", "State", "byte[]", "int");
	}

	@Test
	void anAnonymousClassAndALambdaAreNamedAfterTheirPlace() {
		Runnable lambda = Thread::onSpinWait;
		assertThat(ClassNames.ofInstance(lambda)).isEqualTo("ClassNamesTests$$Lambda");
		assertThat(ClassNames.ofInstance(new DelegatingDataSource() {
		})).isEqualTo("ClassNamesTests$1");
	}

	@Test
	void aProxyIsNamedAfterWhatItStandsFor() {
		ProxyFactory proxies = new ProxyFactory();
		proxies.setTarget(new DelegatingDataSource());
		proxies.addInterface(DataSource.class);
		assertThat(ClassNames.ofInstance(proxies.getProxy())).isEqualTo("DataSource");
		proxies.setProxyTargetClass(true);
		assertThat(ClassNames.ofInstance(proxies.getProxy())).isEqualTo("DelegatingDataSource");
	}

}
