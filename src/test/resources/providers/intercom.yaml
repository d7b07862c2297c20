title: Intercom
secret: app's client secret
subject: the conversation, ticket, contact or other item, with the tag or the attached contact
compared: the fixtures of zulip/zulip
examples:
  - source: https://developers.intercom.com/docs/references/webhooks/webhook-models
    secret: made-up-secret-for-intercom
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Hub-Signature: sha1=a90935a9413e4fc68cfd6ab8c196c71a3b1ddc4e
    body: '{"type":"notification_event","id":"notif_00000000-0000-4000-8000-000000000001","topic":"conversation.user.created","app_id":"madeup","created_at":1767225600,"delivery_attempts":1,"data":{"type":"notification_event_data","item":{"type":"conversation","id":"2000"}}}'
    events:
      - id: notif_00000000-0000-4000-8000-000000000001
        type: conversation.user.created
        time: "2026-01-01T00:00:00Z"
        subject: "2000"
cases:
  - name: a reply to a ticket has the ticket as its subject
    requests:
      - body: '{"id":"notif_519","topic":"ticket.admin.replied","created_at":1767225609,"data":{"item":{"type":"ticket_ticket_part","ticket":{"id":"11"}}}}'
        expect: { type: "ticket.admin.replied", time: "2026-01-01T00:00:09Z", subject: "11" }
      - body: '{"id":"notif_520","topic":"ticket.created","created_at":1767225601,"data":{"item":{"type":"ticket","id":"11"}}}'
        expect: { type: "ticket.created", time: "2026-01-01T00:00:01Z", subject: "11", outcome: superseded }
  - name: a deletion supersedes an earlier reply
    requests:
      - body: '{"id":"notif_521","topic":"conversation.deleted","created_at":1767225609,"data":{"item":{"type":"conversation","conversation_id":"12"}}}'
        expect: { type: "conversation.deleted", time: "2026-01-01T00:00:09Z", subject: "12" }
      - body: '{"id":"notif_522","topic":"conversation.user.replied","created_at":1767225601,"data":{"item":{"type":"conversation","id":"12"}}}'
        expect: { type: "conversation.user.replied", time: "2026-01-01T00:00:01Z", subject: "12", outcome: superseded }
  - name: tags and subscriptions have subjects
    requests:
      - body: '{"id":"notif_523","topic":"contact.user.tag.created","created_at":1767225609,"data":{"item":{"type":"contact_tag","contact":{"id":"c1"},"tag":{"id":"21"}}}}'
        expect: { type: "contact.user.tag.created", time: "2026-01-01T00:00:09Z", subject: "c1#21" }
      - body: '{"id":"notif_524","topic":"contact.user.tag.created","created_at":1767225601,"data":{"item":{"type":"contact_tag","contact":{"id":"c1"},"tag":{"id":"22"}}}}'
        expect: { type: "contact.user.tag.created", time: "2026-01-01T00:00:01Z", subject: "c1#22" }
      - body: '{"id":"notif_525","topic":"conversation_part.tag.created","created_at":1767225601,"data":{"item":{"type":"conversation_part_tag","conversation":{"id":"13"},"tag":{"id":"21"}}}}'
        expect: { type: "conversation_part.tag.created", time: "2026-01-01T00:00:01Z", subject: "13#21" }
      - body: '{"id":"notif_526","topic":"granular.unsubscribe","created_at":1767225601,"data":{"item":{"type":"granular_unsubscribe","contact":{"id":"c1"}}}}'
        expect: { type: "granular.unsubscribe", time: "2026-01-01T00:00:01Z", subject: "c1" }
  - name: attached and detached contacts have subjects
    requests:
      - body: '{"id":"notif_527","topic":"company.contact.detached","created_at":1767225609,"data":{"item":{"company":{"id":"o1"},"contact":{"id":"c2"}}}}'
        expect: { type: "company.contact.detached", time: "2026-01-01T00:00:09Z", subject: "o1#c2" }
      - body: '{"id":"notif_528","topic":"conversation.contact.attached","created_at":1767225601,"data":{"item":{"conversation":{"model":{"id":14}},"contact":{"id":"c2"}}}}'
        expect: { type: "conversation.contact.attached", time: "2026-01-01T00:00:01Z", subject: "14#c2" }
