title: Slack
secret: app's signing secret
note: Commands and interactions get an empty response. Reply through their `response_url`.
subject: the message, reaction, membership, file, channel, user or view; otherwise usually the event itself
withoutTime: commands and interactions
compared: the event types of slackapi/node-slack-sdk
examples:
  - evidence: accepted by npm package @slack/bolt 5.2.0
    secret: made-up-secret-for-slack
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Slack-Request-Timestamp: "1767225600"
      X-Slack-Signature: v0=7f6e048a13924797debca2afc88a3dfbe93191f5cfd89ade436819dd387a9969
    body: '{"team_id":"T01","api_app_id":"A01","event":{"type":"app_mention","user":"U01","text":"2000 × Käse","channel":"C01","event_ts":"1767225600.000100"},"type":"event_callback","event_id":"Ev01","event_time":1767225600}'
    events:
      - id: Ev01
        type: app_mention
        time: "2026-01-01T00:00:00.000100Z"
        subject: "C01"
  - evidence: accepted by npm package @slack/bolt 5.2.0
    secret: made-up-secret-for-slack
    now: 1767225600
    headers:
      Content-Type: application/x-www-form-urlencoded
      X-Slack-Request-Timestamp: "1767225600"
      X-Slack-Signature: v0=af53e9c0af062e8e5d7995560c5f305a09438a40f702a95b2eda8728e58dce5d
    body: "payload=%7B%22type%22%3A%22block_actions%22%2C%22user%22%3A%7B%22id%22%3A%22U01%22%7D%2C%22team%22%3A%7B%22id%22%3A%22T01%22%7D%2C%22trigger_id%22%3A%221.2.madeup%22%2C%22actions%22%3A%5B%7B%22type%22%3A%22button%22%2C%22action_id%22%3A%22approve%22%2C%22value%22%3A%222000+%C3%97+K%C3%A4se%22%2C%22action_ts%22%3A%221767225600.000200%22%7D%5D%7D"
    events:
      - id: "463e90411259a5d874dd95f6dbdc70062b9a95bd35fe3fdd179cf0e7361a0997"
        type: block_actions
        subject: "1.2.madeup"
  - evidence: accepted by npm package @slack/bolt 5.2.0
    secret: made-up-secret-for-slack
    now: 1767225600
    headers:
      Content-Type: application/x-www-form-urlencoded
      X-Slack-Request-Timestamp: "1767225600"
      X-Slack-Signature: v0=eef01fadbe10cdee42342f851d850ca3c2ac02f31b9237838fd80b282338b4c6
    body: "team_id=T01&channel_id=C01&user_id=U01&command=%2Forder&text=2000+%C3%97+K%C3%A4se&trigger_id=1.3.madeup"
    events:
      - id: a14fbf055ced5391b75d231216150242eafb00bbf20e0b6d32b0eadfac37af32
        type: "/order"
        subject: "1.3.madeup"
  - evidence: accepted by npm package @slack/bolt 5.2.0
    secret: made-up-secret-for-slack
    method: POST
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Slack-Request-Timestamp: "1767225600"
      X-Slack-Signature: v0=049db30b3f6455fc8d97e4848c600626054d5347983f426f7d7b6e08ae8dcee0
    body: '{"token":"made-up","challenge":"madeup2000","type":"url_verification"}'
    answer: madeup2000
cases:
  - name: an edit supersedes only its own message
    requests:
      - body: '{"type":"event_callback","event_id":"Ev11","event_time":1767225605,"event":{"type":"message","subtype":"message_changed","channel":"C1","ts":"1767225605.000100","message":{"ts":"1767225600.000100"},"event_ts":"1767225605.000100"}}'
        expect: { subject: "C1#1767225600.000100" }
      - body: '{"type":"event_callback","event_id":"Ev12","event_time":1767225600,"event":{"type":"message","channel":"C1","ts":"1767225600.000100","event_ts":"1767225600.000100"}}'
        expect: { outcome: "superseded" }
      - body: '{"type":"event_callback","event_id":"Ev13","event_time":1767225601,"event":{"type":"message","channel":"C1","ts":"1767225601.000100","event_ts":"1767225601.000100"}}'
        expect: { subject: "C1#1767225601.000100" }
  - name: reactions, members, channels, users and commands have subjects
    requests:
      - body: '{"type":"event_callback","event_id":"Ev14","event_time":1767225605,"event":{"type":"reaction_added","user":"U1","reaction":"eyes","item":{"channel":"C2","ts":"1767225600.000100"},"event_ts":"1767225605.000100"}}'
        expect: { type: "reaction_added", subject: "C2#1767225600.000100#U1:eyes" }
      - body: '{"type":"event_callback","event_id":"Ev15","event_time":1767225603,"event":{"type":"member_joined_channel","channel":"C2","user":"U1","event_ts":"1767225603.000100"}}'
        expect: { subject: "C2#U1" }
      - body: '{"type":"event_callback","event_id":"Ev16","event_time":1767225600,"event":{"type":"channel_rename","channel":{"id":"C2"},"event_ts":"1767225600.000100"}}'
        expect: { subject: "C2" }
      - body: '{"type":"event_callback","event_id":"Ev17","event_time":1767225600,"event":{"type":"user_change","user":{"id":"U1"},"event_ts":"1767225600.000100"}}'
        expect: { subject: "U1" }
      - headers: { Content-Type: "application/x-www-form-urlencoded" }
        body: 'command=%2Forder&trigger_id=1.4.madeup'
        expect: { type: "/order", subject: "1.4.madeup", time: "" }
