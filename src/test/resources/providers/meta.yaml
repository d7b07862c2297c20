title: Meta (Facebook, Instagram, Messenger)
secret: "app secret; set `verify-token` too"
note: 'What a person does in a conversation has the type `messaging`. There are also `messaging.delivery`, `messaging.read`, `messaging.echo` and `messaging.standby`. Outside conversations, the time is that of sending, and the retry of a change can count as a new event. Equal changes within one request count as one event.'
subject: the person in a conversation, or the lead, post, comment or reaction; otherwise the page or account
compared: the fixtures of restfb/restfb
examples:
  - evidence: signed by npm package whatsapp 0.0.5-Alpha, Meta's package for WhatsApp, which has the same scheme
    secret: made-up-secret-for-meta
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Hub-Signature-256: sha256=bdcb34624eb215fbc3013f827631cee86e9d3e3bcabd06d3c3138aca0f683dca
    body: '{"object":"page","entry":[{"id":"1001","time":1767225600,"changes":[{"field":"leadgen","value":{"leadgen_id":"2000","page_id":"1001"}}]},{"id":"1002","time":1767225600000,"messaging":[{"sender":{"id":"7"},"recipient":{"id":"1002"},"timestamp":1767225600000,"message":{"mid":"m_madeup1","text":"Hello"}}]}]}'
    events:
      - id: "86ee5537f3dc441b29a27afbab4be2da26c0c6dbb0f8d28da1808f8b79644634:1767225600"
        type: leadgen
        time: "2026-01-01T00:00:00Z"
        subject: "2000"
        object: page
      - id: "a2ba766f752773b4c5ecc9fb09160af20f87a8cad09f9e4099920c34db6aae55"
        type: messaging
        time: "2026-01-01T00:00:00Z"
        subject: "7"
        object: page
  - source: https://developers.facebook.com/docs/graph-api/webhooks/getting-started
    secret: made-up-verify-token
    method: GET
    query: "hub.mode=subscribe&hub.challenge=2000&hub.verify_token=made-up-verify-token"
    now: 1767225600
    headers: {}
    body: ""
    answer: "2000"
cases:
  - name: a retry with a new time of sending is a duplicate
    requests:
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225600400,"messaging":[{"sender":{"id":"7"},"recipient":{"id":"1001"},"timestamp":1767225600000,"message":{"mid":"m_madeup1","text":"Hello"}}]}]}'
        expect: { type: "messaging", time: "2026-01-01T00:00:00Z" }
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225610900,"messaging":[{"sender":{"id":"7"},"recipient":{"id":"1001"},"timestamp":1767225600000,"message":{"mid":"m_madeup1","text":"Hello"}}]}]}'
        expect: { outcome: "duplicate" }
  - name: only the time tells two changes without values apart
    requests:
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225600,"changed_fields":["name"]}]}'
        expect: { type: "name" }
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225660,"changed_fields":["name"]}]}'
        expect: { type: "name" }
  - name: two people do not supersede each other
    requests:
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225609000,"messaging":[{"sender":{"id":"21"},"recipient":{"id":"1001"},"timestamp":1767225605000,"message":{"mid":"m_21"}}]}]}'
        expect: { subject: "21" }
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225609000,"messaging":[{"sender":{"id":"22"},"recipient":{"id":"1001"},"timestamp":1767225600000,"message":{"mid":"m_22"}}]}]}'
        expect: { subject: "22" }
  - name: receipts, echoes and standby events are not incoming messages
    requests:
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225609000,"messaging":[{"sender":{"id":"1001"},"recipient":{"id":"23"},"timestamp":1767225600000,"message":{"mid":"m_23","is_echo":true}}]}]}'
        expect: { type: "messaging.echo", subject: "23" }
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225609000,"messaging":[{"sender":{"id":"23"},"recipient":{"id":"1001"},"timestamp":1767225601000,"delivery":{"watermark":1767225600000}}]}]}'
        expect: { type: "messaging.delivery", subject: "23" }
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225609000,"messaging":[{"sender":{"id":"23"},"recipient":{"id":"1001"},"timestamp":1767225602000,"read":{"watermark":1767225600000}}]}]}'
        expect: { type: "messaging.read" }
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225609000,"standby":[{"sender":{"id":"23"},"recipient":{"id":"1001"},"timestamp":1767225605000,"message":{"mid":"m_24"}}]}]}'
        expect: { type: "messaging.standby", subject: "23", time: "2026-01-01T00:00:05Z" }
  - name: leads, reactions and posts do not supersede each other
    requests:
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225609,"changes":[{"field":"leadgen","value":{"leadgen_id":"31","created_time":1767225600}}]}]}'
        expect: { type: "leadgen", subject: "31" }
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225620,"changes":[{"field":"leadgen","value":{"leadgen_id":"31","created_time":1767225600}}]}]}'
        expect: { outcome: "duplicate" }
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225605,"changes":[{"field":"feed","value":{"item":"reaction","verb":"add","post_id":"1001_1","created_time":1767225605,"from":{"id":"25"}}}]}]}'
        expect: { subject: "1001_1#25" }
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225600,"changes":[{"field":"feed","value":{"item":"status","verb":"add","post_id":"1001_1","created_time":1767225600}}]}]}'
        expect: { type: "feed", subject: "1001_1" }
  - name: hiding a comment again is a new event
    requests:
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225600,"changes":[{"field":"feed","value":{"item":"comment","verb":"hide","comment_id":"2_1","post_id":"1001_2","created_time":1767225600}}]}]}'
        expect: { subject: "2_1" }
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225660,"changes":[{"field":"feed","value":{"item":"comment","verb":"unhide","comment_id":"2_1","post_id":"1001_2","created_time":1767225600}}]}]}'
        expect: { subject: "2_1" }
      - body: '{"object":"page","entry":[{"id":"1001","time":1767225720,"changes":[{"field":"feed","value":{"item":"comment","verb":"hide","comment_id":"2_1","post_id":"1001_2","created_time":1767225600}}]}]}'
        expect: { subject: "2_1" }
