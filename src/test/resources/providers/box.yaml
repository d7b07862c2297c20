title: Box
secret: app's primary or secondary signature key
subject: the file, folder or other source of the event
examples:
  - evidence: accepted by npm package box-node-sdk 10.12.0
    secret: made-up-secret-for-box
    now: 1767225600
    headers:
      Content-Type: application/json
      Box-Delivery-Id: madeup1
      Box-Delivery-Timestamp: "2025-12-31T15:59:59-08:00"
      Box-Signature-Algorithm: HmacSHA256
      Box-Signature-Version: "1"
      Box-Signature-Primary: vzC5JqP12oh/HtSRfwf864WA/qtbX5NG1SkfUPmFnl4=
    body: '{"type":"webhook_event","id":"00000000-0000-4000-8000-000000000001","created_at":"2025-12-31T15:59:59-08:00","trigger":"FILE.UPLOADED","source":{"id":"2000","type":"file","name":"order.pdf"}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: FILE.UPLOADED
        time: "2025-12-31T15:59:59-08:00"
        subject: "2000"
