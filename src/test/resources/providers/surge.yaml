title: Surge
secret: "`whsec_…`"
subject: the message, call, contact, conversation or campaign
compared: the webhook types of Surge's Node.js SDK
examples:
  - evidence: accepted by npm package @surgeapi/node 0.30.0
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLXN1cmdl
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,43uM/rmfHp33iXj10Dr5JO0jaZpfAn+vCBhT+wVf0Oo=
    body: '{"account_id":"acct_madeup","type":"message.received","timestamp":"2026-01-01T00:00:00Z","data":{"id":"msg_madeup2","body":"2000 × Käse","received_at":"2026-01-01T00:00:00Z"}}'
    events:
      - id: msg_madeup1
        type: message.received
        time: "2026-01-01T00:00:00Z"
        subject: msg_madeup2
cases:
  - name: calls and contacts have subjects and times
    requests:
      - headers: { webhook-id: "msg_call_1" }
        body: '{"type":"call.ended","timestamp":"2026-01-01T00:00:00Z","data":{"id":"call_1"}}'
        expect: { type: "call.ended", subject: "call_1", time: "2026-01-01T00:00:00Z" }
      - headers: { webhook-id: "msg_ctc_1" }
        body: '{"type":"contact.opted_out","timestamp":"2026-01-01T00:00:00Z","data":{"id":"ctc_1"}}'
        expect: { type: "contact.opted_out", subject: "ctc_1", time: "2026-01-01T00:00:00Z" }
