title: WhatsApp
secret: "app secret; set `verify-token` too"
note: "An event keeps all `contacts` of its request: match `wa_id` with the message's `from`."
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
        subject: "1001"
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
