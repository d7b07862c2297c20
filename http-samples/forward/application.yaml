# Forwards GitHub's webhooks to server.mjs. In this directory:
#   GITHUB_SECRET=sample-secret java -jar ../../target/event-receipts-*-exec.jar
event-receipts:
  producers:
    github: { secrets: ["${GITHUB_SECRET}"], forward-to: "http://localhost:3000/hook" }
