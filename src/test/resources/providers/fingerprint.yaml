title: Fingerprint
secret: signature secret
subject: the visitor
examples:
  - evidence: accepted by npm package @fingerprintjs/fingerprintjs-pro-server-api 6.13.1
    secret: made-up-secret-for-fingerprint
    now: 1767225600
    headers:
      Content-Type: application/json
      FPJS-Event-Signature: v1=b9f485baca997e37039f69283afe3c7a31f751a058dfd5bbea11997a405f04e0
    body: '{"requestId":"1767225600000.madeup","visitorId":"madeup1","url":"https://shop.example/","ip":"203.0.113.7","time":"2026-01-01T00:00:00Z","timestamp":1767225600000}'
    events:
      - id: "2d744f7fa43586592bf26cdef3f0537f8c058f20558b534432e745425036c56b"
        type: identification
        time: "2026-01-01T00:00:00Z"
        subject: madeup1
