title: DocuSign
secret: a Connect key
note: For Connect's JSON format, with the first or second key of the account.
examples:
  - source: https://developers.docusign.com/platform/webhooks/connect/
    secret: made-up-secret-for-docusign
    now: 1767225600
    headers:
      Content-Type: application/json
      X-DocuSign-Signature-1: Kzq3Sv8kF70oAibKVEX3PIa8zbtt2SlpfZ3QiOiL+8w=
    body: '{"event":"recipient-completed","apiVersion":"v2.1","retryCount":0,"configurationId":2000,"generatedDateTime":"2026-01-01T00:00:00.1234567Z","data":{"accountId":"madeup","envelopeId":"00000000-0000-4000-8000-000000000001","recipientId":"2"}}'
    events:
      - id: recipient-completed-00000000-0000-4000-8000-000000000001-2-2026-01-01T00:00:00.1234567Z
        type: recipient-completed
        time: "2026-01-01T00:00:00.1234567Z"
        subject: "00000000-0000-4000-8000-000000000001"
        schemaVersion: v2.1
