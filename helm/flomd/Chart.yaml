apiVersion: v2
name: flomd
description: A distributed lock manager that speaks the FLoM protocol, found by name or by multicast
type: application
# Both are the version of the project; a test holds them to it.
version: 0.1.0-SNAPSHOT
appVersion: 0.1.0-SNAPSHOT
# preStop.sleep is there since 1.30.
kubeVersion: ">=1.30.0-0"
keywords:
  - distributed lock
  - flom
  - lock manager
  - mutex
annotations:
  artifacthub.io/license: Apache-2.0
  artifacthub.io/category: integration-delivery
