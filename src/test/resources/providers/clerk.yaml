title: Clerk
secret: "`whsec_…`"
examples:
  - evidence: accepted by npm package @clerk/backend 3.29.0
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLWNsZXJrMDAwMDAwMDA=
    now: 1767225600
    headers:
      Content-Type: application/json
      svix-id: msg_madeup1
      svix-timestamp: "1767225600"
      svix-signature: v1,xtc9b5hy2dM+AL8CPYVGzV6Ij7GmKOfYl5ollTWh+TY=
    body: '{"data":{"id":"user_madeup1","object":"user","first_name":"Käthe"},"instance_id":"ins_madeup1","object":"event","timestamp":1767225600000,"type":"user.created"}'
    events:
      - id: msg_madeup1
        type: user.created
        time: "2026-01-01T00:00:00Z"
        subject: user_madeup1
