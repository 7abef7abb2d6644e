package io.gobridge.mqtt.baseline;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Compiles two versions of a type and checks whether {@link ApiSurface} reports a
 * breaking change.
 */
@Tag("slow")
class ApiSurfaceTests {

	private static final Set<String> API = Set.of("io.gobridge.mqtt.Api");

	@TempDir
	Path folder;

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			class A {} | class B {} | removed
			class A {} | final class A {} | no longer extensible
			class A {} | abstract class A {} | no longer concrete
			class A {} | class A { public A(int a) {} } | new(): removed
			class A<T> {} | class A<T extends Number> {} | no longer class<T
			class A extends RuntimeException {} | class A extends Exception {} | no longer is RuntimeException
			class A { public void m() {} } | class A { protected void m() {} } | no longer public
			class A { public void m() {} } | class A { public static void m() {} } | no longer public
			class A { public void m() {} } | class A { public final void m() {} } | no longer overridable
			abstract class A {} | abstract class A { protected abstract void m(); } | now requires m()
			interface A {} | interface A { void m(); } | now requires m()
			interface A {} | interface A extends Runnable {} | now requires run()
			interface A {} | interface A { void m(Internal a); } | now requires internal types
			interface A { default void m() {} } | interface A { void m(); } | now requires m()
			interface A { void m(); } | interface A { default void m() {} } | no longer functional
			interface A { int m(); } | interface A { long m(); } | int: removed
			interface A { Iterable<String> m(); } | interface A { Iterable<Long> m(); } | Iterable<String>: removed
			interface A { void m(); } | interface A { void m() throws Exception; } | no longer throws []
			interface A { void m() throws Exception; } | interface A { void m(); } | no longer throws [Exception]
			interface A { void m(int... a); } | interface A { void m(int[] a); } | no longer varargs
			interface A { String m(); } | interface A { @Nullable String m(); } | no longer non-null
			interface A { void m(@Nullable String a); } | interface A { void m(String a); } | no longer nullable 0
			interface A { int C = 1; } | interface A { int C = 2; } | no longer constant
			interface A { int C = 1; } | interface A { int C = Math.abs(1); } | no longer constant
			@interface A { int m() default 1; } | @interface A { int m() default 2; } | no longer default
			@interface A {} | @interface A { int m(); } | now requires m()
			enum A { X, Y } | enum A { X } | Y: ~Api$A: removed
			record A(int a, int b) {} | record A(int b, int a) {} | no longer components
			""")
	void breakIsReported(String before, String after, String report) throws IOException {
		assertThat(breaks(before, after)).anySatisfy((found) -> assertThat(found).contains(report));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			final class A {} | class A { public A() {} public A(int a) {} public void m() {} }
			class A { public void m() {} } | class B { public void m() {} } class A extends B {}
			class A extends Thread { public void run() {} } | class A extends Thread {}
			interface A { void m(); } | interface A { void m() throws IllegalStateException; default void n() {} }
			interface A extends Internal { void m(Internal a); } | interface A extends Moved { void m(Moved a); }
			@interface A {} | @interface A { int m() default 1; }
			enum A { X } | enum A { X, Y }
			""")
	void compatibleChangePasses(String before, String after) throws IOException {
		assertThat(breaks(before, after)).isEmpty();
	}

	private List<String> breaks(String before, String after) throws IOException {
		try (URLClassLoader released = compile("before", before); URLClassLoader current = compile("after", after)) {
			Surface baseline = Surface.parse(ApiSurface.promised(API, released).toString());
			return baseline.breaksIn(ApiSurface.offered(ApiSurface.typesIn(baseline), current));
		}
	}

	private URLClassLoader compile(String version, String declaration) throws IOException {
		Path sources = Files.createDirectory(this.folder.resolve(version));
		Files.writeString(sources.resolve("Api.java"), """
				package io.gobridge.mqtt;
				import org.jspecify.annotations.Nullable;
				public interface Api { %s }
				interface Internal {}
				interface Moved {}
				""".formatted(declaration));
		URL jspecify = Nullable.class.getProtectionDomain().getCodeSource().getLocation();
		return Javac.compile(sources, sources, Path.of(URI.create(jspecify.toString())).toString());
	}

}
