package io.gobridge.mqtt.route.key;

import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import org.jspecify.annotations.Nullable;

import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.Assign;
import org.springframework.expression.spel.ast.BeanReference;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.ConstructorReference;
import org.springframework.expression.spel.ast.FunctionReference;
import org.springframework.expression.spel.ast.Indexer;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.OpDec;
import org.springframework.expression.spel.ast.OpInc;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.StringLiteral;
import org.springframework.expression.spel.ast.TypeReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.util.StringUtils;

import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.topic.TopicTemplate;

/**
 * Finds and checks the properties that a {@code deduplicateBy} expression reads. A
 * mistake then fails the start, instead of turning every message into a dead letter.
 */
final class KeyReferences {

	static final String PAYLOAD = "payload";

	static final String VARIABLES = "variables";

	static final String USER_PROPERTIES = "userProperties";

	private static final Set<Class<?>> FORBIDDEN = Set.of(TypeReference.class, ConstructorReference.class,
			BeanReference.class, FunctionReference.class, VariableReference.class, Assign.class, OpInc.class,
			OpDec.class);

	private final String text;

	/**
	 * The properties that the expression reads, by their root: {@code payload},
	 * {@code variables} or {@code userProperties}.
	 */
	private final Map<String, Set<String>> read = new HashMap<>();

	KeyReferences(String text, SpelNode expression) {
		this.text = text;
		visit(expression, true);
		if (this.read.isEmpty()) {
			throw invalid(text, "is the same for every message");
		}
	}

	static InvalidHandlerException invalid(String text, String problem) {
		return new InvalidHandlerException("deduplicateBy '" + text + "' " + problem,
				"Write an expression such as payload.id, userProperties['messageId'] or {variables.device, payload.counter}.");
	}

	/**
	 * Checks a node and its children, and records the properties that they read.
	 * @param ofRoot whether the node is evaluated against the root object. In
	 * {@code payload.id}, that is true for {@code payload} and false for {@code id}
	 */
	private void visit(SpelNode node, boolean ofRoot) {
		if (FORBIDDEN.contains(node.getClass()) && (ofRoot || !node.toStringAST().equals("#this"))) {
			throw invalid(this.text,
					"uses " + node.toStringAST() + ", but may only read payload, variables and userProperties");
		}
		if (ofRoot && (node instanceof PropertyOrFieldReference || node instanceof MethodReference)) {
			if (!List.of(PAYLOAD, VARIABLES, USER_PROPERTIES).contains(node.toStringAST())) {
				throw invalid(this.text,
						"reads '" + node.toStringAST() + "', which is none of payload, variables and userProperties");
			}
			this.read.putIfAbsent(node.toStringAST(), new LinkedHashSet<>());
		}
		boolean chain = node instanceof CompoundExpression;
		for (int i = 0; i < node.getChildCount(); i++) {
			visit(node.getChild(i), ofRoot && (i == 0 || !chain));
		}
		if (chain && ofRoot) {
			Set<String> properties = this.read.get(node.getChild(0).toStringAST());
			String property = property(node.getChild(1));
			if (properties != null && property != null) {
				properties.add(property);
			}
		}
	}

	private static @Nullable String property(SpelNode node) {
		if (node instanceof Indexer && node.getChild(0) instanceof StringLiteral literal) {
			return (String) literal.getLiteralValue().getValue();
		}
		return (node instanceof PropertyOrFieldReference reference) ? reference.getName() : null;
	}

	boolean readsOnly(String root) {
		return this.read.keySet().equals(Set.of(root));
	}

	boolean readsPayload() {
		return this.read.containsKey(PAYLOAD);
	}

	boolean readsPayloadProperties() {
		return !this.read.getOrDefault(PAYLOAD, Set.of()).isEmpty();
	}

	void checkVariables(List<TopicTemplate> templates) {
		for (String variable : this.read.getOrDefault(VARIABLES, Set.of())) {
			if (templates.stream().noneMatch((template) -> template.variableNames().contains(variable))) {
				throw new InvalidHandlerException(
						"deduplicateBy '" + this.text + "' reads the variable '" + variable + "', which no topic has",
						"Correct the name, or add {" + variable + "} to the topic.");
			}
		}
	}

	void checkPayload(Class<?> type) {
		// Skip types whose properties are only known at run time: maps, JSON trees, and
		// types for which a converter may choose a subclass.
		if (Modifier.isAbstract(type.getModifiers()) || Map.class.isAssignableFrom(type)
				|| type.getName().startsWith("tools.jackson.")
				|| MergedAnnotations.from(type, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
					.isPresent("com.fasterxml.jackson.annotation.JsonTypeInfo")) {
			return;
		}
		for (String property : this.read.getOrDefault(PAYLOAD, Set.of())) {
			if (!hasProperty(type, property)) {
				throw new InvalidHandlerException(
						"deduplicateBy '" + this.text + "' reads '" + property + "', which " + type.getName()
								+ " does not have",
						"Name a record component, a property with a public getter, or a public field."
								+ kotlinHint(type));
			}
		}
	}

	private static boolean hasProperty(Class<?> type, String property) {
		String suffix = StringUtils.capitalize(property);
		List<String> getters = List.of(property, "get" + suffix, "is" + suffix, "get" + property);
		boolean hasGetter = Arrays.stream(type.getMethods())
			.anyMatch((method) -> method.getParameterCount() == 0 && getters.contains(method.getName()));
		boolean hasField = Arrays.stream(type.getFields()).anyMatch((field) -> field.getName().equals(property));
		return hasGetter || hasField
				|| (KotlinDetector.isKotlinReflectPresent() && ValueClassAccessor.has(type, property));
	}

	private static String kotlinHint(Class<?> type) {
		return (KotlinDetector.isKotlinType(type) && !KotlinDetector.isKotlinReflectPresent())
				? " For an unsigned type or a value class, add org.jetbrains.kotlin:kotlin-reflect." : "";
	}

}
