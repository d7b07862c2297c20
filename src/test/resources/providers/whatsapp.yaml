title: WhatsApp
secret: "app secret; set `verify-token` too"
note: 'An incoming message has the type `messages`, and a status has a type such as `messages.delivered`. An event keeps all `contacts` of its request: match `wa_id` with the message''s `from`.'
subject: the customer who writes, or the sent message, call or template; otherwise the business account
compared: the fixtures of david-lev/pywa
examples:
  - evidence: signed by npm package whatsapp 0.0.5-Alpha
    secret: made-up-secret-for-whatsapp
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Hub-Signature-256: sha256=7a54dd4074dcbb837d39cc57f97c83e0b040a00410d4cad37480ee97887a78e8
    body: '{"object":"whatsapp_business_account","entry":[{"id":"1001","changes":[{"value":{"messaging_product":"whatsapp","metadata":{"phone_number_id":"1002"},"messages":[{"from":"15005550001","id":"wamid.madeup1","timestamp":"1767225600","type":"text","text":{"body":"2000"}}]},"field":"messages"}]}]}'
    events:
      - id: "9905d781b1199ec02ca6ee65ed5408defcb2632e622a81375a07d1b33395bf7f"
        type: messages
        time: "2026-01-01T00:00:00Z"
        subject: "15005550001"
        message: wamid.madeup1
        object: whatsapp_business_account
  - source: https://developers.facebook.com/documentation/business-messaging/whatsapp/webhooks/create-webhook-endpoint
    secret: made-up-verify-token
    method: GET
    query: "hub.mode=subscribe&hub.challenge=2000&hub.verify_token=made-up-verify-token"
    now: 1767225600
    headers: {}
    body: ""
    answer: "2000"
cases:
  - name: a status has another type than an incoming message
    requests:
      - body: '{"object":"whatsapp_business_account","entry":[{"id":"1001","changes":[{"field":"messages","value":{"messaging_product":"whatsapp","metadata":{"phone_number_id":"1002"},"messages":[{"from":"15005550003","id":"wamid.madeup1","timestamp":"1767225600","type":"text","text":{"body":"Hello"}}]}}]}]}'
        expect: { type: "messages" }
      - body: '{"object":"whatsapp_business_account","entry":[{"id":"1001","changes":[{"field":"messages","value":{"messaging_product":"whatsapp","metadata":{"phone_number_id":"1002"},"statuses":[{"id":"wamid.madeup2","status":"delivered","timestamp":"1767225600","recipient_id":"15005550003"}]}}]}]}'
        expect: { type: "messages.delivered" }
  - name: two customers do not supersede each other
    requests:
      - body: '{"object":"whatsapp_business_account","entry":[{"id":"1001","changes":[{"field":"messages","value":{"messaging_product":"whatsapp","metadata":{"phone_number_id":"1002"},"messages":[{"from":"15005550001","id":"wamid.madeup3","timestamp":"1767225605","type":"text","text":{"body":"Hello"}}]}}]}]}'
        expect: { subject: "15005550001" }
      - body: '{"object":"whatsapp_business_account","entry":[{"id":"1001","changes":[{"field":"messages","value":{"messaging_product":"whatsapp","metadata":{"phone_number_id":"1002"},"messages":[{"from":"15005550002","id":"wamid.madeup4","timestamp":"1767225600","type":"text","text":{"body":"Hello"}}]}}]}]}'
        expect: { subject: "15005550002" }
  - name: two templates do not supersede each other
    requests:
      - body: '{"object":"whatsapp_business_account","entry":[{"id":"1001","time":1767225605,"changes":[{"field":"message_template_status_update","value":{"event":"APPROVED","message_template_id":41}}]}]}'
        expect: { type: "message_template_status_update", subject: "41" }
      - body: '{"object":"whatsapp_business_account","entry":[{"id":"1001","time":1767225600,"changes":[{"field":"message_template_status_update","value":{"event":"APPROVED","message_template_id":42}}]}]}'
        expect: { type: "message_template_status_update", subject: "42" }
  - name: a call and its statuses have one subject
    requests:
      - body: '{"object":"whatsapp_business_account","entry":[{"id":"1001","changes":[{"field":"calls","value":{"calls":[{"id":"wacid.1","event":"terminate","timestamp":"1767225605"}]}}]}]}'
        expect: { type: "calls", subject: "wacid.1", time: "2026-01-01T00:00:05Z" }
      - body: '{"object":"whatsapp_business_account","entry":[{"id":"1001","changes":[{"field":"calls","value":{"statuses":[{"id":"wacid.1","status":"RINGING","timestamp":"1767225600"}]}}]}]}'
        expect: { type: "calls.RINGING", outcome: "superseded" }
  - name: preferences, echoes and customers without a number have their own subjects
    requests:
      - body: '{"object":"whatsapp_business_account","entry":[{"id":"1001","changes":[{"field":"user_preferences","value":{"user_preferences":[{"wa_id":"15005550004","value":"stop","timestamp":1767225600}]}}]}]}'
        expect: { subject: "15005550004#preferences", time: "2026-01-01T00:00:00Z" }
      - body: '{"object":"whatsapp_business_account","entry":[{"id":"1001","changes":[{"field":"smb_message_echoes","value":{"message_echoes":[{"id":"wamid.madeup5","timestamp":"1767225600"}]}}]}]}'
        expect: { subject: "wamid.madeup5", time: "2026-01-01T00:00:00Z" }
      - body: '{"object":"whatsapp_business_account","entry":[{"id":"1001","changes":[{"field":"messages","value":{"messages":[{"id":"wamid.madeup6","from_user_id":"DE.1","timestamp":"1767225600"}]}}]}]}'
        expect: { subject: "DE.1" }
