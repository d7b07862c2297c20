title: Supabase
secret: "a token of your own; give the webhook the header `Authorization: Bearer …`"
note: "Database webhooks have no id: a change that equals an earlier one is a duplicate, so the table needs a column such as updated_at."
subject: the table
examples:
  - source: https://supabase.com/docs/guides/database/webhooks
    secret: made-up-secret-for-supabase
    now: 1767225600
    headers:
      Content-Type: application/json
      Authorization: Bearer made-up-secret-for-supabase
    body: '{"type":"INSERT","table":"orders","schema":"public","record":{"id":7,"updated_at":"2026-01-01T00:00:00Z"},"old_record":null}'
    events:
      - id: "1715fa44eeaf994b2eb7b88ef63510d090d47b5c61d771951d53a3f2e25bfa59"
        type: INSERT
        subject: public.orders
