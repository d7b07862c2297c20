title: ElevenLabs
secret: webhook secret
subject: the conversation or transcription request
examples:
  - evidence: accepted by npm package @elevenlabs/elevenlabs-js 2.77.0
    secret: made-up-secret-for-elevenlabs
    now: 1767225600
    headers:
      Content-Type: application/json
      ElevenLabs-Signature: t=1767225600,v0=76ac8e2fd07e93d61676a93f2a728ab6845031cb9d950189233bd596f88358ce
    body: '{"type":"post_call_transcription","event_timestamp":1767225600,"data":{"agent_id":"agent_madeup1","conversation_id":"conv_madeup1","status":"done","transcript":[]}}'
    events:
      - id: "83ae8c2842cab2ff63841d81b7bfaa10e0cce957ac168f5902a387fbd684fa82"
        type: post_call_transcription
        time: "2026-01-01T00:00:00Z"
        subject: conv_madeup1
cases:
  - name: a transcription has a subject
    requests:
      - body: '{"type":"speech_to_text_transcription","event_timestamp":1767225600,"data":{"request_id":"request1"}}'
        expect: { type: "speech_to_text_transcription", subject: "request1", time: "2026-01-01T00:00:00Z" }
