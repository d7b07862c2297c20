title: ImageKit
secret: webhook secret, `whsec_…`
subject: the file or folder; otherwise the transformation request
compared: the webhook types of ImageKit's Node SDK
examples:
  - evidence: accepted by npm package @imagekit/nodejs 7.13.0
    secret: whsec_made-up-secret-for-imagekit
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,ckyAEw04ovLjIwVDZR+KBbDDJFjp/0JQjFd8+7koaUg=
    body: '{"id":"00000000-0000-4000-8000-000000000001","type":"file.deleted","created_at":"2026-01-01T00:00:00.000Z","data":{"fileId":"madeup1"}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: file.deleted
        time: "2026-01-01T00:00:00.000Z"
        subject: madeup1
cases:
  - name: events without a file have a subject
    requests:
      - body: '{"id":"evt_case126","type":"folder.deleted","created_at":"2026-01-01T00:00:00Z","data":{"folderId":"folder1"}}'
        expect: { type: "folder.deleted", subject: "folder1", time: "2026-01-01T00:00:00Z" }
      - body: '{"id":"evt_case127","type":"video.transformation.ready","created_at":"2026-01-01T00:00:00Z","request":{"x_request_id":"request1"}}'
        expect: { type: "video.transformation.ready", subject: "request1", time: "2026-01-01T00:00:00Z" }
      - body: '{"id":"evt_case128","type":"upload.pre-transform.error","created_at":"2026-01-01T00:00:00Z","request":{"x_request_id":"request2"}}'
        expect: { type: "upload.pre-transform.error", subject: "request2", time: "2026-01-01T00:00:00Z" }
  - name: a file is its own subject
    requests:
      - body: '{"id":"evt_case129","type":"upload.pre-transform.success","created_at":"2026-01-01T00:00:00Z","data":{"fileId":"file1"},"request":{"x_request_id":"request3"}}'
        expect: { type: "upload.pre-transform.success", subject: "file1", time: "2026-01-01T00:00:00Z" }
      - body: '{"id":"evt_case130","type":"file.updated","created_at":"2026-01-01T00:00:05Z","data":{"fileId":"file1"}}'
        expect: { type: "file.updated", subject: "file1", time: "2026-01-01T00:00:05Z" }
