# The sample's rules for the envelope of an event, which are stricter than the CloudEvents specification.
# The program uses a built-in copy of this file if it starts with neither contracts nor producers.
spring.jackson.serialization.indent-output: true # makes responses easy to read in a terminal
event-receipts:
  boundary:
    name: orders # appears in the reason source-outside-orders-boundary
    sources: ["urn:checkout:"] # the source must begin with this prefix
  require-subject: true
  require-schema-version: true # the data must have an integer schemaVersion
