# Configuration for the samples in this directory. The secrets are public: do not copy them. From the top directory:
#   java -jar target/event-receipts-*-exec.jar --spring.config.additional-location=http-samples/webhooks/application.yaml
server:
  address: 127.0.0.1
event-receipts:
  contracts: http-samples/webhooks/contracts
  producers:
    - { name: stripe, webhook: stripe, secrets: [whsec_sample-secret] }
    - { name: github, webhook: github, secrets: [sample-secret] }
    - { name: shopify, webhook: shopify, secrets: [sample-secret] }
    - { name: slack, webhook: slack, secrets: [sample-secret] }
  operators:
    - { name: ada, role: act, password: "$2a$10$WCA2594VzNk9Wepo/zqaIe4iB9v2p2c5ptxNM/ddARYxaih0jL6Cy" } # ada-for-the-samples
