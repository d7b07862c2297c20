# For IsolationIntegrationTests. The test's own servers stand in for the real systems of an application.
spring.jpa.open-in-view: false
spring.application.name: isolated
spring.kafka.bootstrap-servers: "127.0.0.1:${real.broker}"
event-receipts:
  producers:
    shop: { sources: ["urn:shop"], tokens: "${UNSET_HASH}" }
    stripe: { secrets: "${UNSET_SECRET}", forward-to: "${real.url}/stripe?from=inbox" }
    github:
      secrets: "${UNSET_SECRET}"
      redelivery: { url: "${real.url}/orgs/acme/hooks/7", token: "${UNSET_TOKEN}" }
  topics:
    bookings: { producer: shop, group: isolated, ordered: false }
  targets:
    billing: { url: "${real.url}/billing", idempotent: true }
    chat: { url: "${real.url}/chat", idempotent: true }
    archive: { topic: archive }
    mock: { url: "${mock.url}/hook", idempotent: true }
