title: Brex
secret: secret from `GET /v1/webhooks/secrets`, with `whsec_` in front
subject: the transfer or expense; otherwise none
examples:
  - evidence: example from https://developer.brex.com/guides/webhooks (read in a copy)
    secret: whsec_4j7OxQ4wlv1GmkZ9qLjoFjEFXjpzvHkr
    now: 1643393361
    headers:
      Content-Type: application/json
      webhook-id: msg_24Ky2257Hzd0tgc5bWs8TwK9Kod
      webhook-timestamp: "1643393361"
      webhook-signature: v1,6mFFi/Bg0gw1Yz2KJwZSVq6Bh+XzllS7JVltAlZ8yCU=
    body: '{"event_type": "TRANSFER_PROCESSED", "transfer_id": "dptx_ckyypz30n000101kgzgnrtqlf", "company_id": "cuacc_ckqckhadg000601r95ox48c2s"}'
    events:
      - id: msg_24Ky2257Hzd0tgc5bWs8TwK9Kod
        type: TRANSFER_PROCESSED
        subject: dptx_ckyypz30n000101kgzgnrtqlf
