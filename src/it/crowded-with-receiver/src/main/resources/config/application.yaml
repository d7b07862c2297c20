event-receipts.contracts: classpath:contracts
event-receipts.trust-localhost: true # only while no credentials are configured
