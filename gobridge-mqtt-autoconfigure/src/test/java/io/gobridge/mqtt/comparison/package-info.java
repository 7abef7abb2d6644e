/**
 * Compares what generated handlers do in a route with what they do in plain Spring.
 * <p>
 * {@link CaseGenerator} makes a {@link Case} from a seed. {@link Reference} calls its
 * handler without the starter, and {@link RouteRun} through a route. {@link Verdict} and
 * {@link LaneRules} judge the route, and allow only the {@link DocumentedDifferences}.
 * <p>
 * To add a step, implement {@link Step}, and let {@link StepGenerator} choose it.
 */
package io.gobridge.mqtt.comparison;
