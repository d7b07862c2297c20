title: Retell AI
secret: API key that has the webhook badge
subject: the call or chat
examples:
  - evidence: signed by npm package retell-sdk 5.66.1
    secret: made-up-secret-for-retell
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Retell-Signature: v=1767225600000,d=66204a9ee5baabc19c8c1c5359b6fe8c274fec5f4ecb7fe9c7c184717d028a4a
    body: '{"event":"call_ended","call":{"call_id":"call_madeup1","call_status":"ended","end_timestamp":1767225600000}}'
    events:
      - id: "18a6b1f1664e6f2d6642520fe0e25a0636271db95a4953a28f54382916eecf5d"
        type: call_ended
        subject: call_madeup1
