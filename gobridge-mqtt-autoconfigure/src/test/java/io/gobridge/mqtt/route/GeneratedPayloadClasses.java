package io.gobridge.mqtt.route;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Writes payload classes with random properties, and compiles them with Lombok. */
final class GeneratedPayloadClasses implements AutoCloseable {

	private static final int CLASSES_PER_FORM = 6;

	/** Each entry has a property's name, and then the types that it may have. */
	private static final List<String> PROPERTIES = List.of("celsius double Double", "power double Double",
			"voltage double Double", "batteryLevel int Integer", "timestamp long Long", "uptimeSeconds long Long",
			"pm10 int Integer", "t double Double", "pH double Double", "xAxis double Double", "locked boolean Boolean",
			"isOnline boolean", "isCharging boolean Boolean", "hasWater boolean Boolean", "deviceId String",
			"lastSeen Instant", "mode Mode", "unit Unit", "values List<Double>", "errorCodes List<String>",
			"innerProbe $", "samples List<$>", "type String");

	private final Random random;

	private final List<String> names = new ArrayList<>();

	/** The classes that contain no others, so that nesting stays shallow. */
	private final List<String> flat = new ArrayList<>();

	private final URLClassLoader loader;

	GeneratedPayloadClasses(long seed, Path directory) throws Exception {
		this.random = new Random(seed);
		StringBuilder source = new StringBuilder("""
				import java.time.Instant;
				import java.util.*;
				import io.gobridge.mqtt.route.KnownValues.*;
				import lombok.*;
				import lombok.experimental.Accessors;
				import lombok.extern.jackson.Jacksonized;
				public class Payloads {
				""");
		for (int number = 0; number < CLASSES_PER_FORM; number++) {
			for (Form form : Form.values()) {
				source.append(declare(form, number)).append('\n');
			}
		}
		this.loader = Lombok.compile(Files.writeString(directory.resolve("Payloads.java"), source.append('}')), 3);
	}

	List<Class<?>> load() throws ClassNotFoundException {
		List<Class<?>> classes = new ArrayList<>();
		for (String name : this.names) {
			classes.add(this.loader.loadClass("Payloads$" + name));
		}
		return classes;
	}

	@Override
	public void close() throws IOException {
		this.loader.close();
	}

	private String declare(Form form, int number) {
		String name = form.label + number;
		List<Property> properties = properties(form, number);
		this.names.add(name);
		if (properties.stream().noneMatch((property) -> this.flat.stream().anyMatch(property.type()::contains))) {
			this.flat.add(name);
		}
		String head = " public static class " + name;
		String fields = join(properties, (property) -> "private " + property.field(), " ");
		return switch (form) {
			case RECORD -> "public record " + name + "(" + join(properties, Property::parameter, ", ") + ") {}";
			case PUBLIC_FIELDS -> head + " {" + join(properties, (property) -> "public " + property.field(), " ") + "}";
			case BEAN -> head + " {" + fields + join(properties, Property::accessors, " ") + "}";
			case DATA -> "@Data" + head + " {" + fields + "}";
			case SUBCLASS -> "@Data" + head + "Base {" + fields + "}" + head + " extends " + name + "Base {}";
			case GETTERS -> "@Getter" + head + " {" + fields + "}";
			case FLUENT -> "@Data @Accessors(fluent = true)" + head + " {" + fields + "}";
			case VALUE -> "@Value" + head + " {" + fields + "}";
			case BUILDER -> "@Value @Builder @Jacksonized" + head + " {" + fields + "}";
		};
	}

	/** The first class of each form has only primitives, which chance seldom gives. */
	private List<Property> properties(Form form, int number) {
		List<String> entries = new ArrayList<>(PROPERTIES);
		Collections.shuffle(entries, this.random);
		return entries.stream()
			.map((entry) -> property(entry.split(" "), form, number == 0))
			.filter((property) -> number > 0 || Character.isLowerCase(property.type().charAt(0)))
			.limit(2 + this.random.nextInt(number + 1))
			.toList();
	}

	private Property property(String[] entry, Form form, boolean first) {
		String name = entry[0];
		String type = entry[first ? 1 : 1 + this.random.nextInt(entry.length - 1)].replace("$",
				first ? "Object" : this.flat.get(this.random.nextInt(this.flat.size())));
		if (first || !form.isMutable()) {
			return new Property(name, type, false, "");
		}
		if (name.equals("type")) {
			return new Property(name, type, true, " = \"meter\"");
		}
		if (type.startsWith("List")) {
			return new Property(name, type, this.random.nextBoolean(), " = new ArrayList<>()");
		}
		return new Property(name, type, false, (type.equals("int") && this.random.nextBoolean()) ? " = -1" : "");
	}

	private static String join(List<Property> properties, Function<Property, String> text, String separator) {
		return properties.stream().map(text).collect(Collectors.joining(separator));
	}

	private enum Form {

		RECORD("Record"), PUBLIC_FIELDS("PublicFields"), BEAN("Bean"), DATA("LombokData"), SUBCLASS("LombokSubclass"),
		GETTERS("LombokGetters"), FLUENT("LombokFluent"), VALUE("LombokValue"), BUILDER("LombokBuilder");

		private final String label;

		Form(String label) {
			this.label = label;
		}

		boolean isMutable() {
			return this != RECORD && this != VALUE && this != BUILDER;
		}

	}

	private record Property(String name, String type, boolean isFinal, String initializer) {

		String parameter() {
			return this.type + " " + this.name;
		}

		String field() {
			return (this.isFinal ? "final " : "") + parameter() + this.initializer + ";";
		}

		/** Has the names that an IDE generates, such as {@code getxAxis}. */
		String accessors() {
			boolean flag = this.type.equals("boolean");
			String stem = flag ? this.name.replaceFirst("^is", "") : this.name;
			if (!stem.matches(".[A-Z].*")) {
				stem = Character.toUpperCase(stem.charAt(0)) + stem.substring(1);
			}
			String getter = "public %s %s%s() { return %s; }".formatted(this.type, flag ? "is" : "get", stem,
					this.name);
			return this.isFinal ? getter
					: getter + "public void set%s(%s value) { %s = value; }".formatted(stem, this.type, this.name);
		}

	}

}
