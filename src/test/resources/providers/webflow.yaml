title: Webflow
secret: secret key, or the app's client secret
examples:
  - evidence: accepted by npm package webflow-api 3.3.4
    secret: made-up-secret-for-webflow
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Webflow-Timestamp: "1767225600000"
      X-Webflow-Signature: af49e3b9ae74161ee8c55b05116a5853eec0d36c9bcbb5495baec824d2a51331
    body: '{"triggerType":"form_submission","payload":{"name":"Contact","siteId":"madeup1","data":{"note":"Käse"},"submittedAt":"2026-01-01T00:00:00.000Z","id":"madeup2"}}'
    events:
      - id: "93aa7ab4a57fb477eb8d1a0d58986f5cbc10d55a6e228c1c61133678c5724b6a"
        type: form_submission
        subject: madeup2
