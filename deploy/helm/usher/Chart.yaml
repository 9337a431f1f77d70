apiVersion: v2
name: usher
description: A Raft-replicated inventory engine, with gateways, a continuous backup and monitoring
type: application
version: 0.1.0
# The default tag of the image.
appVersion: 0.1.0
# For the preStop hook that sleeps: the image has no shell.
kubeVersion: ">=1.30.0-0"
home: https://github.com/usherhq/usher
sources:
  - https://github.com/usherhq/usher
