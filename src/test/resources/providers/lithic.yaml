title: Lithic
secret: event subscription's secret, `whsec_…`
subject: the object, otherwise its card; none for some events, such as balances
examples:
  - evidence: accepted by npm package lithic 0.145.0
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLXRlc3Rz
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,vUbKyYiA5bSxX8REz2n/t//o0YB3VFMPf089A3BZzXc=
    body: '{"event_type":"card_transaction.updated","token":"00000000-0000-4000-8000-000000000001","card_token":"00000000-0000-4000-8000-000000000002","amount":2000}'
    events:
      - id: msg_madeup1
        type: card_transaction.updated
        subject: "00000000-0000-4000-8000-000000000001"
cases:
  - name: two tokenizations of a card have different subjects
    requests:
      - headers: { webhook-id: "msg_13" }
        body: '{"event_type":"tokenization.result","card_token":"card-1","tokenization_token":"token-1"}'
        expect: { subject: "token-1" }
      - headers: { webhook-id: "msg_14" }
        body: '{"event_type":"tokenization.updated","card_token":"card-1","tokenization":{"token":"token-2"}}'
        expect: { subject: "token-2" }
