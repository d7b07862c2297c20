receiver.contracts: classpath:contracts
receiver.trust-localhost: true # only while no credentials are configured
