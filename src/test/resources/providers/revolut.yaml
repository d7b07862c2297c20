title: Revolut
secret: signing secret, `wsk_…`
note: "The Merchant API sends neither id nor time: an order's second event of the same type counts as a duplicate."
subject: the transaction, payout link, order, subscription, payout or dispute
withoutTime: all events of the Merchant API
examples:
  - evidence: example from https://developer.revolut.com/docs/guides/manage-accounts/webhooks/verify-the-payload-signature (read in a copy)
    secret: wsk_r59a4HfWVAKycbCaNO1RvgCJec02gRd8
    now: 1683650202
    headers:
      Content-Type: application/json
      Revolut-Request-Timestamp: "1683650202360"
      Revolut-Signature: v1=bca326fb378d0da7f7c490ad584a8106bab9723d8d9cdd0d50b4c5b3be3837c0
    body: '{"data":{"id":"645a7696-22f3-aa47-9c74-cbae0449cc46","new_state":"completed","old_state":"pending","request_id":"app_charges-9f5d5eb3-1e06-46c5-b1c0-3914763e0bcb"},"event":"TransactionStateChanged","timestamp":"2023-05-09T16:36:38.028960Z"}'
    events:
      - id: b6678ea9c7526d73adf60069d09c4864d23e96d8f762b3a9084a9982520b93aa
        type: TransactionStateChanged
        time: "2023-05-09T16:36:38.028960Z"
        subject: "645a7696-22f3-aa47-9c74-cbae0449cc46"
cases:
  - name: subscriptions, payouts and disputes have a subject
    requests:
      - body: '{"event":"SUBSCRIPTION_INITIATED","subscription_id":"subscription-1"}'
        expect: { type: "SUBSCRIPTION_INITIATED", subject: "subscription-1", time: "" }
      - body: '{"event":"PAYOUT_COMPLETED","payout_id":"payout-1"}'
        expect: { type: "PAYOUT_COMPLETED", subject: "payout-1", time: "" }
      - body: '{"event":"DISPUTE_WON","dispute_id":"dispute-1"}'
        expect: { type: "DISPUTE_WON", subject: "dispute-1", time: "" }
