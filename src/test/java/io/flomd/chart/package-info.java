/**
 * Tests of the Helm chart in helm/flomd.
 *
 * <p>The unit tests render the chart with the Helm library, and check the objects against the Kubernetes API, the
 * values schema and a real server. They need no Kubernetes cluster. The integration tests use the real helm, kubectl
 * and promtool commands, a fake API server ({@code KubernetesApi}), and servers in network namespaces
 * ({@code PodsOnHosts}).
 *
 * <p>Start with {@code Chart}, which renders the chart, and {@code ChartGoldenTest}, whose files show the result.
 */
package io.flomd.chart;
