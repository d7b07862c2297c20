apiVersion: v2
name: event-receipts
description: Receivers of CloudEvents and webhooks that share one PostgreSQL database
version: 2.0.0
appVersion: 2.0.0
kubeVersion: ">=1.30.0-0" # for the pause before stopping
