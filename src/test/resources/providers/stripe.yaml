title: Stripe
secret: "`whsec_…`"
subject: the object; if it has no id, its customer or its kind
compared: the event types of stripe/stripe-node and the captured requests of hookdeck/webhook-samples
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
cases:
  - name: a retry with new invoice links is a duplicate
    requests:
      - body: '{"id":"evt_madeup1","type":"invoice.paid","created":1767225600,"data":{"object":{"id":"in_madeup1","hosted_invoice_url":"https://invoice.example/0","invoice_pdf":"https://invoice.example/0/pdf"}}}'
        expect: { id: "evt_madeup1" }
      - body: '{"id":"evt_madeup1","type":"invoice.paid","created":1767225600,"data":{"object":{"id":"in_madeup1","hosted_invoice_url":"https://invoice.example/3600","invoice_pdf":"https://invoice.example/3600/pdf"}}}'
        expect: { outcome: duplicate }
  - name: capabilities of two connected accounts do not supersede each other
    requests:
      - body: '{"id":"evt_madeup11","type":"capability.updated","created":1767225660,"account":"acct_1","data":{"object":{"id":"card_payments","object":"capability","account":"acct_1"}}}'
        expect: { subject: "card_payments:acct_1" }
      - body: '{"id":"evt_madeup12","type":"capability.updated","created":1767225600,"account":"acct_2","data":{"object":{"id":"card_payments","object":"capability","account":"acct_2"}}}'
        expect: { subject: "card_payments:acct_2" }
  - name: balances of two connected accounts do not supersede each other
    requests:
      - body: '{"id":"evt_madeup21","type":"balance.available","created":1767225660,"account":"acct_1","data":{"object":{"object":"balance"}}}'
        expect: { subject: "balance:acct_1" }
      - body: '{"id":"evt_madeup22","type":"balance.available","created":1767225600,"account":"acct_2","data":{"object":{"object":"balance"}}}'
        expect: { subject: "balance:acct_2" }
  - name: other events are ordered by their object
    requests:
      - body: '{"id":"evt_madeup31","type":"customer.subscription.updated","created":1767225660,"account":"acct_1","data":{"object":{"id":"sub_1","customer":"cus_1"}}}'
        expect: { subject: "sub_1", time: "2026-01-01T00:01:00Z" }
      - body: '{"id":"evt_madeup32","type":"customer.subscription.created","created":1767225600,"account":"acct_1","data":{"object":{"id":"sub_1","customer":"cus_1"}}}'
        expect: { outcome: superseded }
      - body: '{"id":"evt_madeup33","type":"cash_balance.funds_available","created":1767225600,"data":{"object":{"object":"cash_balance","customer":"cus_1"}}}'
        expect: { subject: "cus_1" }
