apiVersion: v2
name: event-receipts
description: A transactional inbox for CloudEvents and webhooks, on PostgreSQL
type: application
version: 1.0.0
appVersion: "1.0.0"
kubeVersion: ">=1.30.0-0" # for the pause before stopping
