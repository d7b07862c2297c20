title: HubSpot
secret: app's client secret
note: Needs `url`. A workflow's webhook has the type `workflow` and no id, so the same object in the same state is a duplicate.
examples:
  - evidence: signed by npm package @hubspot/api-client 13.5.0
    secret: made-up-secret-for-hubspot
    url: https://hooks.example/webhooks/hubspot
    now: 1767225600
    headers:
      Content-Type: application/json
      X-HubSpot-Request-Timestamp: "1767225600000"
      X-HubSpot-Signature-v3: ZoXpl1kHRSJ6JZDEIEqrIuqHhwNoOvFH6W2/14OgyYU=
    body: '[{"eventId":100,"subscriptionId":20,"portalId":3,"appId":4,"occurredAt":1767225600000,"subscriptionType":"contact.creation","attemptNumber":0,"objectId":2000},{"eventId":101,"subscriptionId":21,"portalId":3,"appId":4,"occurredAt":1767225600000,"subscriptionType":"deal.creation","attemptNumber":0,"objectId":2001}]'
    events:
      - id: "3-20-100-1767225600000-2000"
        type: contact.creation
        time: "2026-01-01T00:00:00Z"
        subject: "2000"
      - id: "3-21-101-1767225600000-2001"
        type: deal.creation
        time: "2026-01-01T00:00:00Z"
        subject: "2001"
