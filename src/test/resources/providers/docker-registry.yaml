title: Docker registry
secret: "a token of your own; give the endpoint the header `Authorization: Bearer …`"
note: For the notifications of a self-hosted registry, not for Docker Hub.
subject: the tag; otherwise the repository
compared: the source code of distribution/distribution
examples:
  - evidence: sent by the Docker registry 2.8.2
    secret: made-up-secret-of-the-programs
    now: 1798550220
    headers:
      Authorization: Bearer made-up-secret-of-the-programs
      Content-Type: application/vnd.docker.distribution.events.v1+json
    body: "{\n   \"events\": [\n      {\n         \"id\": \"05eafb87-d0f2-4586-9045-a08ebc931bf3\",\n         \"timestamp\": \"2026-12-29T13:16:32.539003669Z\",\n         \"action\": \"push\",\n         \"target\": {\n            \"mediaType\": \"application/octet-stream\",\n            \"size\": 5,\n            \"digest\": \"sha256:dac1d7cfa95021764849fd102524e141488c5e3a90f861dbb5a12d9ac8584f85\",\n            \"length\": 5,\n            \"repository\": \"shop\",\n            \"url\": \"http://127.0.0.1:29670/v2/shop/blobs/sha256:dac1d7cfa95021764849fd102524e141488c5e3a90f861dbb5a12d9ac8584f85\"\n         },\n         \"request\": {\n            \"id\": \"c961c889-84dd-478c-ab2f-1b78ccd38c78\",\n            \"addr\": \"127.0.0.1:51576\",\n            \"host\": \"127.0.0.1:29670\",\n            \"method\": \"PUT\",\n            \"useragent\": \"node\"\n         },\n         \"actor\": {},\n         \"source\": {\n            \"addr\": \"vm:29670\",\n            \"instanceID\": \"b55b24b9-74ed-48ed-b403-beca5367aaea\"\n         }\n      }\n   ]\n}"
    events:
      - id: "05eafb87-d0f2-4586-9045-a08ebc931bf3"
        type: push
        time: "2026-12-29T13:16:32.539003669Z"
        subject: shop
cases:
  - name: two tags do not supersede each other
    requests:
      - body: '{"events":[{"id":"made-up-152","action":"push","timestamp":"2026-01-01T00:00:05Z","target":{"repository":"cart","tag":"v2"}}]}'
        expect: { type: "push", subject: "cart:v2" }
      - body: '{"events":[{"id":"made-up-153","action":"push","timestamp":"2026-01-01T00:00:03Z","target":{"repository":"cart","tag":"v1"}}]}'
        expect: { type: "push", subject: "cart:v1" }
  - name: a deleted tag and a mounted blob
    requests:
      - body: '{"events":[{"id":"made-up-154","action":"delete","timestamp":"2026-01-01T00:00:01Z","target":{"repository":"cart","tag":"v0"}}]}'
        expect: { type: "delete", subject: "cart:v0" }
      - body: '{"events":[{"id":"made-up-155","action":"mount","timestamp":"2026-01-01T00:00:01Z","target":{"repository":"cart","digest":"sha256:ab12"}}]}'
        expect: { type: "mount", subject: "cart" }
