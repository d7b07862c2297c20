# The part of the OpenAPI description that springdoc cannot derive, because the controllers read the raw request, and
# a problem is a map. ApiDescription adds it to the rest. The integration tests validate their responses against it.
paths:
  /events:
    post:
      operationId: deliverEvent
      summary: Delivers an event, or a batch of events
      description: >-
        Send the event as JSON (structured mode), several events as a JSON array (batched mode), or the data as the body
        and the attributes as headers (binary mode). 2xx and 4xx are final; after 503 or 429, send the same event again.
      security: [{ producer: [] }]
      parameters:
        - { in: header, name: ce-specversion, schema: { type: string, enum: ["1.0"] }, example: "1.0" }
        - { in: header, name: ce-id, schema: { type: string }, example: evt-104 }
        - { in: header, name: ce-source, schema: { type: string }, example: "urn:checkout:orders" }
        - { in: header, name: ce-type, schema: { type: string }, example: com.example.order.status.changed }
        - { in: header, name: ce-subject, schema: { type: string }, example: order-104 }
      requestBody:
        required: true
        content: # Generators use the first media type.
          application/cloudevents+json:
            schema: { $ref: "#/components/schemas/CloudEvent" }
            example: # Postman ignores the examples of a schema.
              specversion: "1.0"
              id: evt-104
              source: "urn:checkout:orders"
              type: com.example.order.status.changed
              subject: order-104
              data: { schemaVersion: 1, orderId: order-104, status: paid }
          application/cloudevents-batch+json:
            schema: { type: array, items: { $ref: "#/components/schemas/CloudEvent" } }
            example:
              - specversion: "1.0"
                id: evt-150
                source: "urn:checkout:orders"
                type: com.example.order.status.changed
                subject: order-150
                data: { schemaVersion: 1, orderId: order-150, status: paid }
          application/octet-stream: # With "any JSON" here, a generated client would accept any object as an event.
            schema:
              type: string
              format: binary
              description: The data of an event in binary mode. Set Content-Type to its media type, such as application/json.
      responses:
        "200": { $ref: "#/components/responses/Acknowledged" }
        "201": { $ref: "#/components/responses/Recorded" }
        "204": { description: "As 200, for a sender that has asked for no body" }
        "207": { $ref: "#/components/responses/PartlyRejected" }
        "400": { $ref: "#/components/responses/Problem", description: The event is invalid }
        "401": { $ref: "#/components/responses/Problem", description: Credentials are missing or wrong }
        "403": { $ref: "#/components/responses/Problem", description: The producer may not use this source }
        "409": { $ref: "#/components/responses/Problem", description: Another event has this source and id }
        "413": { $ref: "#/components/responses/Problem", description: The event is too large }
        "415": { $ref: "#/components/responses/Problem", description: The media type or encoding is not supported }
        "422": { $ref: "#/components/responses/Problem", description: No contract accepts the event }
        "429": { $ref: "#/components/responses/Problem", description: The rate limit is exceeded }
        "503": { $ref: "#/components/responses/Problem", description: The database is unavailable or overloaded }
    options:
      operationId: checkDeliveryPermission
      summary: Tells a sender whether it may deliver
      description: Answers the validation handshake of CloudEvents webhooks.
      security: []
      parameters:
        - { in: header, name: WebHook-Request-Origin, schema: { type: string } }
      responses:
        "200":
          description: The sender may deliver if the response has these headers
          headers:
            WebHook-Allowed-Origin: { schema: { type: string } }
            WebHook-Allowed-Rate: { schema: { type: string } }
  /events/check:
    post:
      operationId: checkEvent
      summary: Checks whether every consumer would accept an event, or a batch of events
      description: >-
        Takes the same credentials and requests as a delivery, and has a separate rate limit of the same size. It stores
        nothing, and cannot see duplicates or identity conflicts. A failed check is never answered with 2xx.
      security: [{ producer: [] }]
      # ApiDescription adds the parameters and the body of a delivery.
      responses:
        "200":
          description: Every consumer accepts or filters every event
          content:
            application/json: { schema: { $ref: "#/components/schemas/EventCheckResult" } }
        "400": { $ref: "#/components/responses/Problem", description: An event is invalid }
        "401": { $ref: "#/components/responses/Problem", description: Credentials are missing or wrong }
        "403": { $ref: "#/components/responses/Problem", description: The producer may not use this source }
        "413": { $ref: "#/components/responses/Problem", description: The event is too large }
        "415": { $ref: "#/components/responses/Problem", description: The media type or encoding is not supported }
        "422": { $ref: "#/components/responses/Problem", description: "A consumer rejects an event, or none subscribes to it" }
        "429": { $ref: "#/components/responses/Problem", description: The rate limit of checks is exceeded }
        "503": { $ref: "#/components/responses/Problem", description: The database is unavailable or overloaded }
  /webhooks/{producer}:
    parameters:
      - { in: path, name: producer, required: true, schema: { type: string } }
    post:
      operationId: deliverWebhook
      summary: Receives a webhook of a provider, or answers its verification request
      security: [{ producer: [] }, {}]
      requestBody: { $ref: "#/components/requestBodies/Webhook" }
      responses:
        2XX: { $ref: "#/components/responses/Webhook" }
    get:
      operationId: verifyWebhookUrl
      summary: Answers the request with which a provider verifies the URL
      security: []
      responses:
        2XX: { $ref: "#/components/responses/Webhook" }
  /webhooks/{producer}/{tenant}:
    parameters:
      - { in: path, name: producer, required: true, schema: { type: string } }
      - { in: path, name: tenant, required: true, schema: { type: string } }
    post:
      operationId: deliverTenantWebhook
      summary: Receives a webhook of a tenant's provider, or answers its verification request
      security: [{ producer: [] }, {}]
      requestBody: { $ref: "#/components/requestBodies/Webhook" }
      responses:
        2XX: { $ref: "#/components/responses/Webhook" }
    get:
      operationId: verifyTenantWebhookUrl
      summary: Answers the request with which a tenant's provider verifies the URL
      security: []
      responses:
        2XX: { $ref: "#/components/responses/Webhook" }

components:
  requestBodies:
    Webhook:
      description: The provider's payload. Its media type, and the place of its signature or token, depend on the provider
      content:
        application/json: { schema: { description: any JSON } }

  responses:
    Recorded:
      description: The first delivery, which is now recorded. The body is omitted if the sender has asked for that
      headers:
        Location: { description: the receipt, schema: { type: string } }
      content:
        application/json: { schema: { $ref: "#/components/schemas/DeliveryResult" } }
    Acknowledged:
      description: A duplicate, a batch without rejections, or a stored rejection with acknowledge-rejected
      content:
        application/json: { schema: { $ref: "#/components/schemas/DeliveryResult" } }
    PartlyRejected:
      description: A batch whose events have different statuses, and at least one rejection
      content:
        application/json: { schema: { $ref: "#/components/schemas/DeliveryResult" } }
    Webhook:
      description: >-
        The webhook is recorded, a duplicate, or rejected and stored. The body is a DeliveryResult, unless the provider
        expects a particular answer.
      content:
        application/json:
          schema:
            if: { required: [state] }
            then: { $ref: "#/components/schemas/DeliveryResult" }
        "*/*": { schema: { type: string } }
    Problem:
      description: An error
      content:
        application/problem+json: { schema: { $ref: "#/components/schemas/Problem" } }

  schemas:
    CloudEvent:
      type: object
      description: An event in the JSON format of CloudEvents 1.0. Further members are extension attributes.
      required: [specversion, id, source, type]
      additionalProperties: true
      properties:
        specversion: { type: string, default: "1.0" }
        id: { type: string }
        source: { type: string }
        type: { type: string }
        subject: { type: string }
        time: { type: string, format: date-time }
        dataschema: { type: string }
        datacontenttype: { type: string }
        data: { description: any JSON }
        data_base64: { type: string, description: "binary data in Base64, instead of data" }

    # One schema for all successful responses, because a generated method has one return type.
    DeliveryResult:
      type: object
      description: >-
        What has become of an event, or of the items of a batch. The result of a rejected event also has the members of
        a problem.
      properties:
        state:
          type: string
          enum: [effect-recorded, duplicate-or-replay-suppressed, contract-update-required, rejected]
        effect: { type: boolean, description: whether at least one consumer has recorded the event for the first time }
        event: { $ref: "#/components/schemas/EventSummary" }
        receipts: { type: array, items: { $ref: "#/components/schemas/Receipt" } }
        violations: { type: array, items: { $ref: "#/components/schemas/RuleViolation" } }
        consumers: { type: array, description: in a check only, items: { $ref: "#/components/schemas/ConsumerVerdict" } }
        omitted: { type: integer, description: "how many receipts or consumers are not listed, because the response has reached 8 MB" }
        rejection: { type: string, description: the link to the stored rejection }
        items:
          type: array
          description: the results of a batch, in the order of its events
          items: { $ref: "#/components/schemas/DeliveryResult" }
        erased: { type: boolean, description: "whether the event was erased, so that nothing of this delivery is stored" }
        type: { type: string }
        title: { type: string }
        status: { type: integer }
        detail: { type: string, description: "why the event is rejected, or why a replay has left out a consumer" }
        instance: { type: string }
        reason: { type: string, description: "a stable code, such as missing-id" }

    EventCheckResult:
      type: object
      description: What the consumers would do with an event, or with the items of a batch.
      required: [effect]
      properties:
        effect: { type: boolean, description: always false }
        event: { $ref: "#/components/schemas/EventSummary" }
        consumers: { type: array, items: { $ref: "#/components/schemas/ConsumerVerdict" } }
        omitted: { type: integer, description: "how many receipts or consumers are not listed, because the response has reached 8 MB" }
        items:
          type: array
          description: the results of a batch, in the order of its events
          items: { $ref: "#/components/schemas/EventCheckResult" }

    ConsumerVerdict:
      type: object
      description: What one consumer would do with an event. It has either a projection, a condition or violations.
      required: [consumer]
      properties:
        consumer: { type: string }
        projection: { description: "the values that the consumer would read, a JSON object" }
        filteredBy: { type: string, description: the condition that the event does not meet }
        violations: { type: array, items: { $ref: "#/components/schemas/RuleViolation" } }

    Problem:
      type: object
      description: >-
        An error (RFC 9457). Programs may rely on type and reason, whereas title and detail are for people. If an event
        is rejected, the problem also has its state and its violations.
      required: [title, status]
      properties:
        type: { type: string }
        title: { type: string }
        status: { type: integer }
        detail: { type: string }
        instance: { type: string }
        reason: { type: string, description: "a stable code, such as missing-id" }
        state:
          type: string
          enum: [effect-recorded, duplicate-or-replay-suppressed, contract-update-required, rejected]
        effect: { type: boolean, description: whether at least one consumer has recorded the event for the first time }
        event: { $ref: "#/components/schemas/EventSummary" }
        receipts: { type: array, items: { $ref: "#/components/schemas/Receipt" } }
        violations: { type: array, items: { $ref: "#/components/schemas/RuleViolation" } }
        consumers: { type: array, description: in a check only, items: { $ref: "#/components/schemas/ConsumerVerdict" } }
        omitted: { type: integer, description: "how many receipts or consumers are not listed, because the response has reached 8 MB" }
        rejection: { type: string, description: the link to the stored rejection }
        items:
          type: array
          description: the results of a batch, in the order of its events
          items: { $ref: "#/components/schemas/DeliveryResult" }
        report: { $ref: "#/components/schemas/CompatibilityReport" }
