# Configuration for the samples in this directory. The credentials are public: do not copy them.
server:
  address: 127.0.0.1
event-receipts:
  producers:
    knative:
      sources: ["/apis/v1/namespaces/shop/"]
      tokens: [3c0bb47f35a9a91c57cb5ab63f189bf042952b391a904adc391882c7d9cf1496] # SHA-256 of knative-token-for-the-samples
    dapr:
      sources: [checkout]
      tokens: [38735aa733ea99c237bd82dc7df39b01c1000b31f19d026234e89b594ed405cb] # SHA-256 of dapr-token-for-the-samples
      token-header: dapr-api-token
      acknowledge-rejected: true
    azure:
      sources: ["/subscriptions/0000/"]
      tokens: [d4b8fad853105e1c230c9fbcf30c95e67b48dee385782d0668d553de2545a6c7] # SHA-256 of azure-token-for-the-samples
      origins: [eventgrid.azure.net]
      acknowledge-rejected: true
