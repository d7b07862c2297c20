title: Liveblocks
secret: "`whsec_…`"
subject: the room; otherwise the notification
examples:
  - evidence: accepted by npm package @liveblocks/node 3.24.2
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLWxpdmVibG9ja3MwMDA=
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,q8IAniiHsn4ILDa3AJsb5oDARHtRVqb9RBbV6TSgnYs=
    body: '{"type":"roomCreated","data":{"projectId":"madeup1","roomId":"made-up-room","createdAt":"2026-01-01T00:00:00.000Z"}}'
    events:
      - id: msg_madeup1
        type: roomCreated
        subject: made-up-room
cases:
  - name: a notification without a room has a subject
    requests:
      - headers: { webhook-id: msg_case131 }
        body: '{"type":"notification","data":{"kind":"$invoice","roomId":null,"inboxNotificationId":"in_1"}}'
        expect: { subject: "in_1" }
