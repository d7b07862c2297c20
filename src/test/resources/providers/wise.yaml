title: Wise
secret: Wise's public key, from its documentation
note: "Wise signs for all its customers with one key: check that subscription_id is yours. A test notification has the type `test.<type>`."
subject: the transfer, balance, card transaction or other resource, if it has an id
withoutTime: some events, such as active cases
examples:
  - source: https://docs.wise.com/guides/developer/webhooks/event-handling
    secret: "-----BEGIN PUBLIC KEY-----\nMIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEArdehzrR72gKGSvXU/aQd\noI/VRLZCdspgj3yIstEIfwt5RwQnEhWkfD3ZOwYMMJi+xE+cbDVrs9L9RATy6nvc\n17nToBUmNjAGyq7f6qzbVuOd0I56cQiip4rr3U0pP/ClHDfX8Vw1lj3XVSZRzmSd\nhYSbKoSxUcI4dK72/9gT2tWg7WVVzB+FT6MY0SCattumU6KfikGaRBUESh4z5a4Y\nrt08GhpbDFP3vKVlUCoeES4edeahuGKrVZhJv91xK2VauLf0/5hwgD5bpJej7YJE\nakeVwr2YnPiY1v3Qnxei6kUc9RSjO51xLwQgpehbZcTRzZzOM4bXjGD0TVjvWKaw\nuwIDAQAB\n-----END PUBLIC KEY-----\n"
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Signature-SHA256: XlUs6wR7krGkpw9CnACAzslHjHG6vwfPC3rK2PRnBGLXO8hJNYcX6JCk4pmVYhIgim5WCgqAmwCTaCRqg87iw1SIljoQBEn70A5JROdy3QfSV0PwuYxOOwgqn6baG53uk1VWAe7ms0xw1lnX2cnXKzVo1HFLVKlw+s8dE1K0O/4VVZ3A0CMphNT2l/f6YrOi0Rgx100SvkH2lUC0gdPHxHcl2KuoNsBqNUQ194OVyu9+DiAkO/Du93CUKYWZHlhHKa23TrbdrITc9+MsLoEkwnSBQ2HbnqyFmKn+Owy6qDEZKV7t11zrv2yNttneYWcAkwmV+JeZWXpsvHIHqUJ/rQ==
    body: '{"data":{"resource":{"id":2000,"profile_id":1,"type":"transfer"},"current_state":"processing","occurred_at":"2026-01-01T00:00:00Z"},"subscription_id":"00000000-0000-4000-8000-000000000001","event_type":"transfers#state-change","schema_version":"2.0.0","sent_at":"2026-01-01T00:00:00Z"}'
    events:
      - id: d1e482ad4fee6d9029585d5c6f162f09092733a0ac12518209c702f68e1e5ebe
        type: "transfers#state-change"
        time: "2026-01-01T00:00:00Z"
        subject: "2000"
        schemaVersion: "2.0.0"
  - source: https://docs.wise.com/guides/developer/webhooks/event-handling
    secret: "-----BEGIN PUBLIC KEY-----\nMIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEArdehzrR72gKGSvXU/aQd\noI/VRLZCdspgj3yIstEIfwt5RwQnEhWkfD3ZOwYMMJi+xE+cbDVrs9L9RATy6nvc\n17nToBUmNjAGyq7f6qzbVuOd0I56cQiip4rr3U0pP/ClHDfX8Vw1lj3XVSZRzmSd\nhYSbKoSxUcI4dK72/9gT2tWg7WVVzB+FT6MY0SCattumU6KfikGaRBUESh4z5a4Y\nrt08GhpbDFP3vKVlUCoeES4edeahuGKrVZhJv91xK2VauLf0/5hwgD5bpJej7YJE\nakeVwr2YnPiY1v3Qnxei6kUc9RSjO51xLwQgpehbZcTRzZzOM4bXjGD0TVjvWKaw\nuwIDAQAB\n-----END PUBLIC KEY-----\n"
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Signature-SHA256: XlUs6wR7krGkpw9CnACAzslHjHG6vwfPC3rK2PRnBGLXO8hJNYcX6JCk4pmVYhIgim5WCgqAmwCTaCRqg87iw1SIljoQBEn70A5JROdy3QfSV0PwuYxOOwgqn6baG53uk1VWAe7ms0xw1lnX2cnXKzVo1HFLVKlw+s8dE1K0O/4VVZ3A0CMphNT2l/f6YrOi0Rgx100SvkH2lUC0gdPHxHcl2KuoNsBqNUQ194OVyu9+DiAkO/Du93CUKYWZHlhHKa23TrbdrITc9+MsLoEkwnSBQ2HbnqyFmKn+Owy6qDEZKV7t11zrv2yNttneYWcAkwmV+JeZWXpsvHIHqUJ/rQ==
      X-Test-Notification: "true"
    body: '{"data":{"resource":{"id":2000,"profile_id":1,"type":"transfer"},"current_state":"processing","occurred_at":"2026-01-01T00:00:00Z"},"subscription_id":"00000000-0000-4000-8000-000000000001","event_type":"transfers#state-change","schema_version":"2.0.0","sent_at":"2026-01-01T00:00:00Z"}'
    events:
      - id: d1e482ad4fee6d9029585d5c6f162f09092733a0ac12518209c702f68e1e5ebe
        type: "test.transfers#state-change"
        time: "2026-01-01T00:00:00Z"
        subject: "2000"
        schemaVersion: "2.0.0"
cases:
  - name: an account's balances and payments do not supersede each other
    requests:
      - body: '{"event_type":"balances#update","data":{"resource":{"id":5},"balance_id":63,"occurred_at":"2026-01-01T00:03:00Z"}}'
        expect: { type: "balances#update", subject: "63", time: "2026-01-01T00:03:00Z" }
      - body: '{"event_type":"balances#update","data":{"resource":{"id":5},"balance_id":62,"occurred_at":"2026-01-01T00:02:00Z"}}'
        expect: { type: "balances#update", subject: "62", time: "2026-01-01T00:02:00Z" }
      - body: '{"event_type":"account-details-payment#state-change","data":{"resource":{"id":63},"transfer":{"id":"t1"},"occurred_at":"2026-01-01T00:01:00Z"}}'
        expect: { type: "account-details-payment#state-change", subject: "t1", time: "2026-01-01T00:01:00Z" }
  - name: events in other forms have a subject and a time
    requests:
      - body: '{"event_type":"transfers#payout-failure","data":{"transfer_id":71,"occurred_at":"2026-01-01T00:01:00Z"}}'
        expect: { type: "transfers#payout-failure", subject: "71", time: "2026-01-01T00:01:00Z" }
      - body: '{"event_type":"cards#transaction-state-change","data":{"transaction_id":72,"occurred_at":"2026-01-01T00:01:00Z"}}'
        expect: { type: "cards#transaction-state-change", subject: "72", time: "2026-01-01T00:01:00Z" }
      - body: '{"event_type":"batch-payment-initiations#state-change","data":{"resource":{"id":73},"occurredAt":"2026-01-01T00:01:00Z"}}'
        expect: { type: "batch-payment-initiations#state-change", subject: "73", time: "2026-01-01T00:01:00Z" }
