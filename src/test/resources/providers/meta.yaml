title: Meta (Facebook, Instagram, Messenger)
secret: "app secret; set `verify-token` too"
examples:
  - evidence: signed by npm package whatsapp 0.0.5-Alpha, Meta's package for WhatsApp, which has the same scheme
    secret: made-up-secret-for-meta
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Hub-Signature-256: sha256=bdcb34624eb215fbc3013f827631cee86e9d3e3bcabd06d3c3138aca0f683dca
    body: '{"object":"page","entry":[{"id":"1001","time":1767225600,"changes":[{"field":"leadgen","value":{"leadgen_id":"2000","page_id":"1001"}}]},{"id":"1002","time":1767225600000,"messaging":[{"sender":{"id":"7"},"recipient":{"id":"1002"},"timestamp":1767225600000,"message":{"mid":"m_madeup1","text":"Hello"}}]}]}'
    events:
      - id: aef968e5dfdcfd90ca41a24a39afef4809d4e55f97f71d2065179bf1ee533f8c
        type: leadgen
        time: "2026-01-01T00:00:00Z"
        subject: "1001"
        object: page
      - id: "5caf3da5439550070e009f547be3ce4ab89829eed72fed47e47cce78b084bd5a"
        type: messaging
        time: "2026-01-01T00:00:00Z"
        subject: "1002"
        object: page
  - source: https://developers.facebook.com/docs/graph-api/webhooks/getting-started
    secret: made-up-verify-token
    method: GET
    query: "hub.mode=subscribe&hub.challenge=2000&hub.verify_token=made-up-verify-token"
    now: 1767225600
    headers: {}
    body: ""
    answer: "2000"
