# For ForwardIntegrationTests, which adds the secrets of github. The password is bob-password.
event-receipts:
  producers:
    github: { forward-to: "${service}/github" }
    stripe: { secrets: [made-up-secret], forward-to: "${service}/stripe" }
    slack: { secrets: [made-up-secret], forward-to: "${service}/slack" }
    adyen: { secrets: ["ABCDEF0123456789"], forward-to: "${service}/adyen" }
    square: { secrets: [made-up-secret], url: "https://hooks.example/webhooks/square", forward-to: "${service}/square" }
    accounts: { webhook: stripe, tenants: true, forward-to: "${service}/accounts/{tenant}" }
    once: { webhook: stripe, secrets: [made-up-secret], forward-to: "${service}/once" }
    hubspot: { secrets: [made-up-secret], url: "https://hooks.example/webhooks/hubspot", forward-to: "${service}/hubspot" }
    gitlab: { secrets: [made-up-secret], forward-to: "${service}/gitlab" }
    pushes:
      webhook: { id: "{?uuid}", type: push, signature: { header: X-Signature, content: "{X-Attempt}.{body}" } }
      secrets: [made-up-secret]
      forward-to: "${service}/pushes"
    shopify: { secrets: [made-up-secret] }
    zoom: { secrets: [made-up-secret] }
    bearer:
      webhook: { id: "{/id}", type: a, signature: { header: Authorization, value: "Bearer {secret}" } }
      secrets: [8HqZ3vLm0w/Xk29]
      forward-to: "${service}/bearer"
    basic:
      webhook: { id: "{/id}", type: a, signature: { header: Authorization, value: "Basic {basic}" } }
      secrets: ["ada:8HqZ3vLm0w"]
      forward-to: "${service}/basic"
  targets:
    notes: { url: "${service}/notes", idempotent: true }
    forward-github: { timeout: 30s }
    forward-once:
      idempotent: false
      headers: { X-Forwarded-Proto: https, Authorization: "Basic bWFkZS11cDpw/YXNzd29yZA==", User-Agent: ours }
  operators:
    bob: { role: viewer, password: $2a$04$4nXst8Xj/EoaWHN8h2Rdxuzyz53lCNWfSk7AxdhWg01V/RBf3oTpq }
