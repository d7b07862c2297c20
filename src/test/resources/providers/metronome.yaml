title: Metronome
secret: secret key
note: 'The time of a start or an end is its configured date, so `LATEST` can skip a backdated one. An offset notification has the type of the event that it refers to: check `offset_id`.'
subject: the contract, commit, credit, alert or invoice; otherwise the customer or integration
withoutTime: invoices, marketplaces and some events of payment gates
examples:
  - evidence: accepted by npm package @metronome/sdk 3.10.0
    secret: made-up-secret-for-metronome
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Metronome-Date: Thu, 01 Jan 2026 00:00:00 GMT
      Metronome-Webhook-Signature: eae653a750cc287972113bc0b1c5222931ffe5cfba339841d81ad379cf51cb32
    body: '{"id":"00000000-0000-4000-8000-000000000001","type":"alerts.spend_threshold_reached","properties":{"customer_id":"00000000-0000-4000-8000-000000000002","timestamp":"2026-01-01T00:00:00Z","threshold":2000}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: alerts.spend_threshold_reached
        time: "2026-01-01T00:00:00Z"
        subject: "00000000-0000-4000-8000-000000000002"
cases:
  - name: a customer's objects do not supersede each other
    requests:
      - body: '{"id":"event-151","type":"contract.edit","timestamp":"2026-01-01T00:04:00Z","customer_id":"c1","contract_id":"k4"}'
        expect: { type: "contract.edit", subject: "c1#k4", time: "2026-01-01T00:04:00Z" }
      - body: '{"id":"event-152","type":"contract.edit","timestamp":"2026-01-01T00:03:00Z","customer_id":"c1","contract_id":"k3"}'
        expect: { type: "contract.edit", subject: "c1#k3", time: "2026-01-01T00:03:00Z" }
      - body: '{"id":"event-153","type":"commit.create","timestamp":"2026-01-01T00:02:00Z","customer_id":"c1","contract_id":"k4","commit_id":"m1"}'
        expect: { type: "commit.create", subject: "c1#m1", time: "2026-01-01T00:02:00Z" }
      - body: '{"id":"event-154","type":"alerts.spend_threshold_reached","properties":{"customer_id":"c1","alert_id":"a1","timestamp":"2026-01-01T00:01:00Z"}}'
        expect: { type: "alerts.spend_threshold_reached", subject: "c1#a1", time: "2026-01-01T00:01:00Z" }
      - body: '{"id":"event-155","type":"invoice.finalized","properties":{"customer_id":"c1","invoice_id":"i1"}}'
        expect: { type: "invoice.finalized", subject: "c1#i1", time: "" }
