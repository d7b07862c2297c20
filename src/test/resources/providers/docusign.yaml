title: DocuSign
secret: a Connect key
note: For Connect's JSON format, with the first or second key of the account.
subject: the envelope, one of its recipients, or the template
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
        subject: "00000000-0000-4000-8000-000000000001#2"
        schemaVersion: v2.1
cases:
  - name: two recipients do not supersede each other
    requests:
      - body: '{"event":"envelope-completed","apiVersion":"v2.1","retryCount":0,"generatedDateTime":"2026-01-01T00:00:09Z","data":{"envelopeId":"envelope1"}}'
        expect: { type: "envelope-completed", subject: "envelope1", time: "2026-01-01T00:00:09Z" }
      - body: '{"event":"recipient-completed","apiVersion":"v2.1","retryCount":0,"generatedDateTime":"2026-01-01T00:00:08Z","data":{"envelopeId":"envelope1","recipientId":"2"}}'
        expect: { type: "recipient-completed", subject: "envelope1#2", time: "2026-01-01T00:00:08Z" }
      - body: '{"event":"recipient-completed","apiVersion":"v2.1","retryCount":0,"generatedDateTime":"2026-01-01T00:00:05Z","data":{"envelopeId":"envelope1","recipientId":"1"}}'
        expect: { type: "recipient-completed", subject: "envelope1#1", time: "2026-01-01T00:00:05Z" }
  - name: a template has a subject
    requests:
      - body: '{"event":"template-created","apiVersion":"v2.1","retryCount":0,"generatedDateTime":"2026-01-01T00:00:00Z","data":{"templateId":"template1"}}'
        expect: { type: "template-created", subject: "template1", time: "2026-01-01T00:00:00Z" }
