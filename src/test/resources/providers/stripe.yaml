title: Stripe
secret: "`whsec_…`"
examples:
  - evidence: signed by npm package stripe 23.4.0
    secret: whsec_made-up-for-stripe
    now: 1767225600
    headers:
      Content-Type: application/json
      Stripe-Signature: t=1767225600,v1=fcb32accfd16a11fa258606fe727848b9c6223ec1e75e08c07d6d179d4f60472
    body: '{"id":"evt_madeup1","object":"event","api_version":"2026-12-16.endive","created":1767225600,"data":{"object":{"id":"pi_madeup1","object":"payment_intent","amount":2000,"description":"Käse"}},"pending_webhooks":1,"type":"payment_intent.succeeded"}'
    events:
      - id: evt_madeup1
        type: payment_intent.succeeded
        time: "2026-01-01T00:00:00Z"
        subject: pi_madeup1
        schemaVersion: "2026-12-16.endive"
  - evidence: signed by npm package stripe 23.4.0
    secret: whsec_made-up-for-stripe
    now: 1767225600
    headers:
      Content-Type: application/json
      Stripe-Signature: t=1767225600,v1=1ef847aa55098ba16af16153486000b85e62e5cd0b71336693072fab803325b8
    body: '{"id":"evt_madeup2","object":"v2.core.event","type":"v1.billing.meter.error_report_triggered","created":"2026-01-01T00:00:00.123Z","related_object":{"id":"mtr_madeup1","type":"billing.meter"}}'
    events:
      - id: evt_madeup2
        type: v1.billing.meter.error_report_triggered
        time: "2026-01-01T00:00:00.123Z"
        subject: mtr_madeup1
