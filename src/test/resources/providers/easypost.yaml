title: EasyPost
secret: webhook secret, in ASCII
subject: the object, such as the tracker or batch
examples:
  - evidence: accepted by npm package @easypost/api 8.9.0
    secret: made-up-secret-for-easypost
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Hmac-Signature: hmac-sha256-hex=d31b6209cd079686ee3dcb79b338b9d0058a9df017275f54b3f3596fdcfe9dd8
    body: '{"id":"evt_madeup1","object":"Event","description":"tracker.updated","created_at":"2026-01-01T00:00:00Z","result":{"id":"trk_madeup1","object":"Tracker","tracking_code":"EZ2000","status":"in_transit"}}'
    events:
      - id: evt_madeup1
        type: tracker.updated
        time: "2026-01-01T00:00:00Z"
        subject: trk_madeup1
