title: Adyen
secret: HMAC key, in hex
note: 'JSON only. Standard webhooks sign only the references, merchant account, amount, event code and success. Other webhooks are signed completely; read them with `@At("/data/…")`.'
subject: the payment, also for its captures, refunds and disputes; otherwise the report, token, transfer or account; none for classic platforms
withoutTime: card orders, classic platforms and older versions of transfers
compared: the schemas and examples of Adyen/adyen-openapi
examples:
  - evidence: signed by npm package @adyen/api-library 32.3.0
    secret: "6D6164652D75702D6B65792D666F722D616479656E2D74657374732D30303031"
    now: 1767225600
    headers:
      Content-Type: application/json
    body: '{"live":"false","notificationItems":[{"NotificationRequestItem":{"amount":{"currency":"EUR","value":2000},"eventDate":"2026-01-01T01:00:00+01:00","merchantAccountCode":"MadeUpShop","success":"true","eventCode":"AUTHORISATION","pspReference":"MADEUP0000000001","merchantReference":"order:Käse","additionalData":{"hmacSignature":"it8AM2ywcWKYy2X1zNoubC3cE651SvTFGZd2bNV7XSY="}}}]}'
    events:
      - id: MADEUP0000000001:AUTHORISATION:true
        type: AUTHORISATION
        time: "2026-01-01T01:00:00+01:00"
        subject: MADEUP0000000001
        live: "false"
  - source: a sample with another event code, re-signed
    secret: "6D6164652D75702D6B65792D666F722D616479656E2D74657374732D30303031"
    now: 1767225600
    headers:
      Content-Type: application/json
    body: '{"live":"false","notificationItems":[{"NotificationRequestItem":{"amount":{"currency":"EUR","value":2000},"eventDate":"2026-01-01T01:00:00+01:00","merchantAccountCode":"MadeUpShop","success":"true","eventCode":"ISSUER_COMMENTS","pspReference":"MADEUP0000000001","merchantReference":"order:Käse","additionalData":{"hmacSignature":"28BqQHznl6OSazIaFBvQQFETml0te9KSnyMBSzAckz8="},"reason":"Not as described"}}]}'
    events:
      - id: MADEUP0000000001:ISSUER_COMMENTS:true:e4f15313fe0df817f4f09a31874dd54f1ca9abf4b87f7979641c8cc512e0ca94
        type: ISSUER_COMMENTS
        time: "2026-01-01T01:00:00+01:00"
        subject: MADEUP0000000001
        live: "false"
  - evidence: signed by npm package @adyen/api-library 32.3.0
    secret: "6D6164652D75702D6B65792D666F722D616479656E2D74657374732D30303031"
    now: 1767225600
    headers:
      Content-Type: application/json
    body: '{"live":"false","notificationItems":[{"NotificationRequestItem":{"amount":{"currency":"EUR","value":2000},"eventDate":"2026-01-01T01:00:00+01:00","merchantAccountCode":"MadeUpShop","success":"true","eventCode":"CAPTURE","pspReference":"MADEUP0000000002","originalReference":"MADEUP0000000001","merchantReference":"","additionalData":{"hmacSignature":"ekQ7F0TBHZ4YlzI9bA0dOUuiMFsYnb8akZnITUlrqqc="}}},{"NotificationRequestItem":{"amount":{"currency":"EUR","value":2000},"eventDate":"2026-01-01T01:00:00+01:00","merchantAccountCode":"MadeUpShop","success":"false","eventCode":"REFUND","pspReference":"MADEUP0000000003","originalReference":"MADEUP0000000001","additionalData":{"hmacSignature":"GCeAj/dKvG5FXVR+cxZzO3kO7W6qn+GWui/zElGTmTE="}}}]}'
    events:
      - id: MADEUP0000000002:CAPTURE:true
        type: CAPTURE
        time: "2026-01-01T01:00:00+01:00"
        subject: MADEUP0000000001
        live: "false"
      - id: MADEUP0000000003:REFUND:false
        type: REFUND
        time: "2026-01-01T01:00:00+01:00"
        subject: MADEUP0000000001
        live: "false"
  - evidence: signed by npm package @adyen/api-library 32.3.0
    secret: "6D6164652D75702D6B65792D666F722D616479656E2D74657374732D30303031"
    now: 1767225600
    headers:
      Content-Type: application/json
      HmacSignature: RNqJRyKV5VnsLomLyfUiKp1G8XIgP1KCM9nYKYgH+9c=
      Protocol: HmacSHA256
    body: '{"data":{"id":"MADEUP0000000004","amount":{"currency":"EUR","value":2000},"description":"Käse","status":"booked"},"environment":"test","timestamp":"2026-01-01T00:00:00Z","type":"balancePlatform.transfer.updated"}'
    events:
      - id: "4689d37c7877e6e30b7ec8aeffe2ae5b92eea7a6085d71ccb86f29b1696d8e82"
        type: balancePlatform.transfer.updated
        time: "2026-01-01T00:00:00Z"
        subject: MADEUP0000000004
cases:
  - name: reports of two merchant accounts are different events
    requests:
      - body: '{"live":"true","notificationItems":[{"NotificationRequestItem":{"eventCode":"REPORT_AVAILABLE","success":"true","pspReference":"report_1.csv","merchantAccountCode":"ShopNL","eventDate":"2026-01-01T00:01:00Z"}}]}'
        expect: { subject: "report_1.csv:ShopNL" }
      - body: '{"live":"true","notificationItems":[{"NotificationRequestItem":{"eventCode":"REPORT_AVAILABLE","success":"true","pspReference":"report_1.csv","merchantAccountCode":"ShopDE","eventDate":"2026-01-01T00:00:00Z"}}]}'
        expect: { subject: "report_1.csv:ShopDE" }
      - body: '{"live":"true","notificationItems":[{"NotificationRequestItem":{"eventCode":"REPORT_AVAILABLE","success":"true","pspReference":"report_1.csv","merchantAccountCode":"ShopDE","eventDate":"2026-01-01T00:00:00Z"}}]}'
        expect: { outcome: duplicate }
  - name: account holders, tokens and merchants have a subject
    requests:
      - body: '{"type":"balancePlatform.accountHolder.updated","timestamp":"2026-01-01T00:00:00Z","data":{"accountHolder":{"id":"AH1"}}}'
        expect: { subject: "AH1", time: "2026-01-01T00:00:00Z" }
      - body: '{"type":"recurring.token.created","createdAt":"2026-01-01T00:00:00Z","data":{"storedPaymentMethodId":"TOKEN1"}}'
        expect: { subject: "TOKEN1" }
      - body: '{"type":"merchant.updated","createdAt":"2026-01-01T00:00:00Z","data":{"merchantId":"ShopFR"}}'
        expect: { subject: "ShopFR" }
  - name: a cancellation supersedes its payment's authorisation
    requests:
      - body: '{"live":"true","notificationItems":[{"NotificationRequestItem":{"eventCode":"CANCELLATION","success":"true","pspReference":"PSP2","originalReference":"PSP1","merchantAccountCode":"ShopNL","eventDate":"2026-01-01T00:01:00Z"}}]}'
        expect: { type: "CANCELLATION", subject: "PSP1" }
      - body: '{"live":"true","notificationItems":[{"NotificationRequestItem":{"eventCode":"AUTHORISATION","success":"true","pspReference":"PSP1","merchantAccountCode":"ShopNL","eventDate":"2026-01-01T00:00:00Z"}}]}'
        expect: { outcome: superseded }
