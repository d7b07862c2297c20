title: Webflow
secret: secret key, or the app's client secret
subject: the submission, item, order, comment, page or site; the first of several published items
compared: Webflow's reference of events, and the examples of hookdeck/webhook-skills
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
cases:
  - name: events without the member id have subjects
    requests:
      - body: '{"triggerType":"ecomm_new_order","payload":{"orderId":"o1"}}'
        expect: { type: "ecomm_new_order", subject: "o1" }
      - body: '{"triggerType":"collection_item_published","payload":{"items":[{"id":"i1"}]}}'
        expect: { type: "collection_item_published", subject: "i1" }
      - body: '{"triggerType":"comment_created","payload":{"commentId":"c1","pageId":"p1","siteId":"s1"}}'
        expect: { type: "comment_created", subject: "c1" }
      - body: '{"triggerType":"page_created","payload":{"pageId":"p1","siteId":"s1"}}'
        expect: { type: "page_created", subject: "p1" }
      - body: '{"triggerType":"site_publish","payload":{"siteId":"s1"}}'
        expect: { type: "site_publish", subject: "s1" }
