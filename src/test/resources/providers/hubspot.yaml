title: HubSpot
secret: app's client secret
note: Needs `url`. A workflow's webhook has the type `workflow` and no id, so the same object in the same state is a duplicate.
subject: the account and record, with the changed property or the associated record
withoutTime: webhooks of workflows
compared: HubSpot's documentation, and the workflow requests in hookdeck/webhook-samples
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
        subject: "3/2000"
      - id: "3-21-101-1767225600000-2001"
        type: deal.creation
        time: "2026-01-01T00:00:00Z"
        subject: "3/2001"
cases:
  - name: a change supersedes only changes of the same property
    requests:
      - body: '[{"eventId":509,"portalId":3,"subscriptionType":"deal.propertyChange","occurredAt":1767225609000,"objectId":11,"propertyName":"amount"}]'
        expect: { type: "deal.propertyChange", subject: "3/11#amount" }
      - body: '[{"eventId":510,"portalId":3,"subscriptionType":"deal.propertyChange","occurredAt":1767225601000,"objectId":11,"propertyName":"dealstage"}]'
        expect: { type: "deal.propertyChange", subject: "3/11#dealstage" }
      - body: '[{"eventId":511,"portalId":3,"subscriptionType":"deal.propertyChange","occurredAt":1767225602000,"objectId":11,"propertyName":"amount"}]'
        expect: { type: "deal.propertyChange", subject: "3/11#amount", outcome: superseded }
  - name: two associations do not supersede each other
    requests:
      - body: '[{"eventId":512,"portalId":3,"subscriptionType":"contact.associationChange","occurredAt":1767225609000,"fromObjectId":12,"toObjectId":21}]'
        expect: { type: "contact.associationChange", subject: "3/12#21" }
      - body: '[{"eventId":513,"portalId":3,"subscriptionType":"contact.associationChange","occurredAt":1767225601000,"fromObjectId":12,"toObjectId":22}]'
        expect: { type: "contact.associationChange", subject: "3/12#22" }
  - name: contacts of two accounts do not supersede each other
    requests:
      - body: '[{"eventId":514,"portalId":3,"subscriptionType":"contact.creation","occurredAt":1767225609000,"objectId":13}]'
        expect: { type: "contact.creation", subject: "3/13" }
      - body: '[{"eventId":515,"portalId":4,"subscriptionType":"contact.creation","occurredAt":1767225601000,"objectId":13}]'
        expect: { type: "contact.creation", subject: "4/13" }
  - name: a retry of a deletion is a duplicate
    requests:
      - body: '[{"eventId":400,"portalId":3,"subscriptionType":"company.deletion","occurredAt":1767225601000,"objectId":14,"attemptNumber":0}]'
        expect: { type: "company.deletion", subject: "3/14" }
      - body: '[{"eventId":400,"portalId":3,"subscriptionType":"company.deletion","occurredAt":1767225601000,"objectId":14,"attemptNumber":1}]'
        expect: { type: "company.deletion", subject: "3/14", outcome: duplicate }
  - name: the contact of a workflow has a subject but no time
    requests:
      - body: '{"vid":15,"portal-id":3}'
        expect: { type: "workflow", time: "", subject: "3/15" }
