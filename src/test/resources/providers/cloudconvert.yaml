title: CloudConvert
secret: signing secret
subject: the job
examples:
  - evidence: accepted by npm package cloudconvert 3.0.0
    secret: made-up-secret-for-cloudconvert
    now: 1767225600
    headers:
      Content-Type: application/json
      CloudConvert-Signature: "5516cc034352043cd68fb9a8b360eba2440a0b6dffa668a54d9f4215cba800e7"
    body: '{"event":"job.finished","job":{"id":"00000000-0000-4000-8000-000000000001","tag":"made-up","status":"finished","tasks":[]}}'
    events:
      - id: "5eb7f6a59174afd694634c34af287dcabcbb58d1818c2aeee422267188cf885f"
        type: job.finished
        subject: "00000000-0000-4000-8000-000000000001"
