id: archive
types: [dev.knative.sources.ping, com.dapr.event.sent, "Microsoft.Storage.*"]
