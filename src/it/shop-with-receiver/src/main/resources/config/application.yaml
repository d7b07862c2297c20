receiver.contracts: classpath:contracts
