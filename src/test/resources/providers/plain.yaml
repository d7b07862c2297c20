title: Plain
secret: workspace's request signing secret
subject: the thread, customer or timeline entry
compared: the webhook schema of team-plain/typescript-sdk
examples:
  - evidence: accepted by npm package @team-plain/typescript-sdk 5.12.1
    secret: made-up-secret-for-plain
    now: 1767225600
    headers:
      Content-Type: application/json
      Plain-Request-Signature: "78994493842025cbec50d8b5c61cd2bf5d69d3f09dc27d28d83878d26c127bd5"
    body: '{"id":"pEv_00000000000000000000000001","type":"customer.customer_created","timestamp":"2026-01-01T00:00:00.000Z","workspaceId":"w_00000000000000000000000001","payload":{"eventType":"customer.customer_created","customer":{"id":"c_00000000000000000000000001","email":{"email":"ada@example.com","isVerified":false,"verifiedAt":null},"externalId":"2000","fullName":"Ada","shortName":null,"customerGroupMemberships":[],"createdAt":"2026-01-01T00:00:00.000Z","createdBy":{"actorType":"user","userId":"u_00000000000000000000000001"},"updatedAt":"2026-01-01T00:00:00.000Z","updatedBy":{"actorType":"user","userId":"u_00000000000000000000000001"}}},"webhookMetadata":{"webhookTargetId":"whTarget_00000000000000000000000001","webhookTargetVersion":"2026-02-27","webhookDeliveryAttemptId":"whAttempt_00000000000000000000000001","webhookDeliveryAttemptNumber":1,"webhookDeliveryAttemptTimestamp":"2026-01-01T00:00:00.000Z"}}'
    events:
      - id: pEv_00000000000000000000000001
        type: customer.customer_created
        time: "2026-01-01T00:00:00.000Z"
        subject: c_00000000000000000000000001
        schemaVersion: "2026-02-27"
cases:
  - name: a customer's deletion supersedes an earlier update
    requests:
      - body: '{"id":"pEv_552","type":"customer.customer_deleted","timestamp":"2026-01-01T00:00:09Z","payload":{"previousCustomer":{"id":"c_1"}},"webhookMetadata":{"webhookDeliveryAttemptTimestamp":"2026-01-01T00:00:09Z"}}'
        expect: { type: "customer.customer_deleted", time: "2026-01-01T00:00:09Z", subject: "c_1" }
      - body: '{"id":"pEv_553","type":"customer.customer_updated","timestamp":"2026-01-01T00:00:01Z","payload":{"customer":{"id":"c_1"}},"webhookMetadata":{"webhookDeliveryAttemptTimestamp":"2026-01-01T00:00:01Z"}}'
        expect: { type: "customer.customer_updated", time: "2026-01-01T00:00:01Z", subject: "c_1", outcome: superseded }
  - name: threads and timeline entries have subjects
    requests:
      - body: '{"id":"pEv_554","type":"thread.thread_created","timestamp":"2026-01-01T00:00:01Z","payload":{"thread":{"id":"th_1"}},"webhookMetadata":{"webhookDeliveryAttemptTimestamp":"2026-01-01T00:00:01Z"}}'
        expect: { type: "thread.thread_created", time: "2026-01-01T00:00:01Z", subject: "th_1" }
      - body: '{"id":"pEv_555","type":"timeline.timeline_entry_changed","timestamp":"2026-01-01T00:00:01Z","payload":{"timelineEntry":{"id":"t_1"}},"webhookMetadata":{"webhookDeliveryAttemptTimestamp":"2026-01-01T00:00:01Z"}}'
        expect: { type: "timeline.timeline_entry_changed", time: "2026-01-01T00:00:01Z", subject: "t_1" }
      - body: '{"id":"pEv_556","type":"timeline.timeline_entry_changed","timestamp":"2026-01-01T00:00:02Z","payload":{"timelineEntry":null,"previousTimelineEntry":{"id":"t_1"}},"webhookMetadata":{"webhookDeliveryAttemptTimestamp":"2026-01-01T00:00:02Z"}}'
        expect: { type: "timeline.timeline_entry_changed", time: "2026-01-01T00:00:02Z", subject: "t_1" }
