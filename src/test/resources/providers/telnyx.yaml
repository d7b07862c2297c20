title: Telnyx
secret: account's public key
subject: the call session, or the object, such as the message or fax
examples:
  - evidence: accepted by npm package telnyx 7.24.0
    secret: xnxvS9UtIxtkMvmCjqGuVMEtiWAxO8qxOuCtAAVIZqs=
    now: 1767225600
    headers:
      Content-Type: application/json
      Telnyx-Timestamp: "1767225600"
      Telnyx-Signature-Ed25519: QPLM85+4nDLImiedO47buAbRJoHpIVT/2j33WUNwfCwT+kV2kwxT/5g3M/bK54JlVHfpmQ4hL3cFiRZ21yVNDw==
    body: '{"data":{"record_type":"event","id":"00000000-0000-4000-8000-000000000001","event_type":"message.received","occurred_at":"2026-01-01T00:00:00.000+00:00","payload":{"id":"madeup1","text":"2000 × Käse"}},"meta":{"attempt":1}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: message.received
        time: "2026-01-01T00:00:00.000+00:00"
        subject: madeup1
cases:
  - name: a fax has a subject
    requests:
      - body: '{"data":{"id":"e1","event_type":"fax.delivered","occurred_at":"2026-01-01T00:00:00Z","payload":{"fax_id":"f1"}}}'
        expect: { type: "fax.delivered", subject: "f1" }
