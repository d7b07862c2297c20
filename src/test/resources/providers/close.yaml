title: Close
secret: "`signature_key`"
subject: the lead, activity or other object
examples:
  - source: https://developer.close.com/topics/webhooks/
    secret: "6d6164652d75702d7365637265742d666f722d636c6f7365"
    now: 1767225600
    headers:
      Content-Type: application/json
      Close-Sig-Timestamp: "1767225600"
      Close-Sig-Hash: ca139685746fbca8bc12c201d85e71dcab5437727a246708bad207d789d166dc
    body: '{"subscription_id":"whsub_madeup","event":{"id":"ev_madeup1","date_updated":"2026-01-01T00:00:00.000000","object_type":"lead","object_id":"lead_madeup","action":"created","data":{"name":"2000 × Käse"}}}'
    events:
      - id: ev_madeup1-2026-01-01T00:00:00.000000
        type: lead.created
        time: "2026-01-01T00:00:00.000000Z"
        subject: lead_madeup
