apiVersion: v2
name: flomd
description: A distributed lock manager for jobs, scripts and services, compatible with FLoM clients
type: application
# Both must equal the project's version, which ChartValuesTest checks.
version: 2.0.0
appVersion: 2.0.0
# preStop.sleep requires Kubernetes 1.30.
kubeVersion: ">=1.30.0-0"
keywords:
  - distributed lock
  - flom
  - lock manager
  - mutex
annotations:
  artifacthub.io/license: Apache-2.0
  artifacthub.io/category: integration-delivery
