# The definitions of the known providers. Users write the same keys below "webhook:"; src/docs/providers.md explains them.
# .github/CONTRIBUTING.md explains how to add a provider.
# Set payload.object only if all events of the provider have their object there, and payload.times only if all use the same unit.
# Changing an id, a type or a subject turns retries of recorded events into new events or identity conflicts.
# A time must grow with each change of the object: the mode "latest" drops an event whose time is older.
# signature.tolerance must cover the provider's whole retry period, unless the provider is known to re-sign each retry.
# Set retries only with a source in its comment: without it, an outage opens an incident instead of losing events unnoticed.

standard:
  signature: &standard
    header: webhook-signature|svix-signature
    value: "v1,{base64}"
    content: "{webhook-id|svix-id}.{webhook-timestamp|svix-timestamp}.{body}"
    timestamp: "{webhook-timestamp|svix-timestamp}"
    key: "whsec_{base64}"
  other-signature: { <<: *standard, value: "v1a,{base64}", algorithm: Ed25519, key: "whpk_{base64}" }
  id: "{webhook-id|svix-id}"
  type: "{/type|/event_type|/eventType|/event}"
  time: "{/timestamp}"
  subject: "{/data/id}"

adyen:
  # In its standard webhooks, Adyen signs only the references, merchant account, amount, event code and success.
  signature:
    from: "{/NotificationRequestItem/additionalData/hmacSignature}"
    value: "{base64}"
    key: "{hex}"
    content: "[{/NotificationRequestItem/pspReference}]:[{/NotificationRequestItem/originalReference}]:\
      [{/NotificationRequestItem/merchantAccountCode}]:[{/NotificationRequestItem/merchantReference}]:\
      [{/NotificationRequestItem/amount/value}]:[{/NotificationRequestItem/amount/currency}]:\
      {/NotificationRequestItem/eventCode}:{/NotificationRequestItem/success}"
    free-text: "{/NotificationRequestItem/merchantReference}"
  other-signature: { header: HmacSignature, value: "{base64}", key: "{hex}" } # Adyen's other webhooks sign the whole body
  events: /notificationItems
  id: "{/NotificationRequestItem/pspReference|hash}[:{/NotificationRequestItem/eventCode}:{/NotificationRequestItem/success}]\
    [{/NotificationRequestItem/eventCode=ISSUER_COMMENTS}:{hash}]" # a dispute can have several comments
  type: "{/NotificationRequestItem/eventCode|/type|/eventType}"
  time: "{/NotificationRequestItem/eventDate|/timestamp|/createdAt}"
  subject: "{/NotificationRequestItem/originalReference|/NotificationRequestItem/pspReference|/data/id}"
  extensions: { live: "{../live}" }
  changes-in-retries: [/NotificationRequestItem/eventDate, /NotificationRequestItem/additionalData/hmacSignature]
  retries: true # https://docs.adyen.com/development-resources/webhooks/troubleshoot
  payload: { object: /NotificationRequestItem, names: camel-case }

alertmanager:
  # A notification has no id, and a reminder has the same body as the notification before it, so a reminder is a duplicate.
  signature: { header: Authorization, value: "Bearer {secret}" }
  type: "alert.{/status}"
  subject: "{/groupKey}"
  retries: true # src/test/programs shows it with the real program
  payload: { names: camel-case }

anthropic:
  signature: *standard
  id: "{/id}"
  type: "{/data/type}"
  time: "{/created_at}"
  subject: "{/data/id|/data/session_id}"
  payload: { object: /data, names: snake_case }

assemblyai:
  signature: { header: Authorization, value: "{secret}" }
  type: "{/status}"
  subject: "{/transcript_id}"
  payload: { names: snake_case }

attio:
  signature: { header: Attio-Signature }
  events: /events
  id: "{Idempotency-Key}-{hash}"
  type: "{/event_type}"
  subject: "{/id/record_id|/id/entry_id|/id/note_id|/id/task_id}"
  extensions: { hook: "{../webhook_id}" }
  payload: { names: snake_case }

auth0:
  # For event streams, and for log streams with the content format JSON Array.
  signature: { header: Authorization, value: "Bearer {secret}" }
  other-signature: { header: Authorization, value: "{secret}" }
  id: "{/log_id|/id}"
  events: /
  type: "{/type|/data/type}"
  time: "{/time|/data/date}"
  subject: "{/data/user_id|/data/object/user_id|/data/object/id}"
  payload: { names: snake_case }

autumn:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/type}"
  payload: { object: /data, names: snake_case }

bigcommerce:
  signature: { <<: *standard, key: "{text}" }
  type: "{/scope}"
  time: "{/created_at}"
  subject: "{/data/id|/data/metafield_id|/data/order_id|/data/cart_id|/data/product_id|/data/customer_id|/data/category_id|\
    /data/price_list_id|/data/location_id|/data/page_id|/data/site_id|/data/tree_id|/data/theme_id|/data/uuid}"
  payload: { object: /data, names: snake_case, times: seconds }

bitbucket:
  signature: { header: X-Hub-Signature, value: "sha256={hex}" }
  id: "{X-Request-UUID|hash}"
  type: "{X-Event-Key}"
  time: "{/comment/updated_on|/approval/date|/pullrequest/updated_on}"
  subject: "{/repository/full_name}"
  payload: { names: snake_case }

box:
  signature: { header: Box-Signature-Primary, value: "{base64}", content: "{body}{Box-Delivery-Timestamp}", timestamp: "{Box-Delivery-Timestamp}", timestamp-format: rfc-3339 }
  other-signature: { header: Box-Signature-Secondary, value: "{base64}", content: "{body}{Box-Delivery-Timestamp}", timestamp: "{Box-Delivery-Timestamp}", timestamp-format: rfc-3339 }
  id: "{/id}"
  type: "{/trigger}"
  time: "{/created_at}"
  subject: "{/source/id}"
  payload: { object: /source, names: snake_case }

brex:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/event_type}"
  subject: "{/transfer_id|/expense_id}"
  payload: { names: snake_case }

cal-com:
  signature: { header: X-Cal-Signature-256 }
  type: "{/triggerEvent}"
  time: "{/createdAt}"
  subject: "{/payload/uid|/uid}"
  payload: { names: camel-case }

calendly:
  signature: { header: Calendly-Webhook-Signature, value: "v1={hex}", content: "{Calendly-Webhook-Signature:t}.{body}", timestamp: "{Calendly-Webhook-Signature:t}" }
  type: "{/event}"
  time: "{/created_at}"
  subject: "{/payload/uri}"
  retries: true # https://developer.calendly.com/api-docs/overview/webhooks/webhook-errors
  payload: { object: /payload, names: snake_case }

cashfree:
  signature: { header: x-webhook-signature, value: "{base64}", content: "{x-webhook-timestamp}{body}", timestamp: "{x-webhook-timestamp}", timestamp-format: milliseconds, tolerance: 4d }
  type: "{/type|/event_type}"
  time: "{/event_time}"
  subject: "{/data/order/order_id}"
  schema-version: "{x-webhook-version}"
  payload: { object: /data, names: snake_case }

chargebee:
  signature: { header: Authorization, value: "Basic {basic}" }
  id: "{/id}"
  type: "{/event_type}"
  time: "{/occurred_at}"
  schema-version: "{/api_version}"
  changes-in-retries: [/webhook_status, /webhook_failure_reason, /webhooks]
  retries: true # https://github.com/hookdeck/webhook-skills/blob/main/skills/chargebee-webhooks/references/
  payload: { object: /content, names: snake_case, times: seconds }

checkout-com:
  signature: { header: Cko-Signature }
  id: "{/id}"
  type: "{/type}"
  time: "{/created_on}"
  subject: "{/data/id|/data/session_id}"
  payload: { object: /data, names: snake_case }

circleci:
  signature: { header: circleci-signature, value: "v1={hex}" }
  id: "{/id}"
  type: "{/type}"
  time: "{/happened_at}"
  subject: "{/job/id|/workflow/id}"
  payload: { names: snake_case }

clerk:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/type}"
  time: "{/timestamp}"
  subject: "{/data/id}"
  retries: true # https://github.com/hookdeck/webhook-skills/blob/main/skills/clerk-webhooks/references/
  payload: { object: /data, names: snake_case, times: milliseconds }

close:
  signature: { header: Close-Sig-Hash, content: "{Close-Sig-Timestamp}{body}", timestamp: "{Close-Sig-Timestamp}", tolerance: 4d, key: "{hex}" }
  id: "{/event/id}[-{/event/date_updated}]"
  type: "{/event/object_type}.{/event/action}"
  time: "{/event/date_updated}Z"
  subject: "{/event/object_id}"
  payload: { object: /event, names: snake_case }

cloudconvert:
  signature: { header: CloudConvert-Signature }
  type: "{/event}"
  subject: "{/job/id}"
  payload: { object: /job, names: snake_case }

coinbase-commerce:
  signature: { header: X-CC-Webhook-Signature }
  id: "{/event/id}"
  type: "{/event/type}"
  time: "{/event/created_at}"
  subject: "{/event/data/id}"
  schema-version: "{/event/api_version}"
  changes-in-retries: [/id, /attempt_number, /scheduled_for]
  payload: { object: /event/data, names: snake_case }

commercelayer:
  signature: { header: X-CommerceLayer-Signature, value: "{base64}" }
  id: "{X-CommerceLayer-Topic}:{hash}"
  type: "{X-CommerceLayer-Topic}"
  time: "{/data/attributes/updated_at}"
  subject: "{/data/id}"
  payload: { object: /data, names: snake_case }

composio:
  signature: { <<: *standard, key: "{text}" }
  id: "{webhook-id|svix-id}"
  type: "{/type|/trigger_name}"
  time: "{/timestamp}"
  subject: "{/metadata/trigger_id}"
  payload: { names: snake_case }

customerio:
  signature: { header: X-CIO-Signature, content: "v0:{X-CIO-Timestamp}:{body}", timestamp: "{X-CIO-Timestamp}", tolerance: 8d }
  id: "{/event_id}"
  type: "{/object_type}.{/metric}"
  time: "{/timestamp}"
  subject: "{/data/customer_id}"
  payload: { object: /data, names: snake_case, times: seconds }

deepgram:
  signature: { header: Authorization, value: "Basic {basic}" }
  type: "callback"
  time: "{/metadata/created}"
  subject: "{/metadata/request_id|/request_id}"
  retries: true # https://github.com/hookdeck/webhook-skills/blob/main/skills/deepgram-webhooks/references/
  payload: { names: snake_case }

discord:
  # For webhook events, not for interactions.
  signature: { header: X-Signature-Ed25519, content: "{X-Signature-Timestamp}{body}", timestamp: "{X-Signature-Timestamp}", tolerance: 15m, algorithm: Ed25519, key: "{hex}" }
  type: "{/event/type}"
  time: "{/event/timestamp}Z"
  schema-version: "{/version}"
  verification: { when: "{/type=0}", answer: "", status: 204 }
  payload: { object: /event/data, names: snake_case }

docker-registry:
  signature: { header: Authorization, value: "Bearer {secret}" }
  events: /events
  id: "{/id}"
  type: "{/action}"
  time: "{/timestamp}"
  subject: "{/target/repository}"
  retries: true # src/test/programs shows it with the real program
  payload: { object: /target, names: camel-case }

docusign:
  # For Connect's JSON format, with the first or second key of the account.
  signature: { header: X-DocuSign-Signature-1, value: "{base64}" }
  other-signature: { header: X-DocuSign-Signature-2, value: "{base64}" }
  id: "{/event}-{/data/envelopeId|/data/templateId|hash}[-{/data/recipientId}]-{/generatedDateTime|hash}"
  type: "{/event}"
  time: "{/generatedDateTime}"
  subject: "{/data/envelopeId}"
  schema-version: "{/apiVersion}"
  changes-in-retries: [/retryCount]
  payload: { object: /data, names: camel-case }

dodo:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/type}"
  time: "{/timestamp}"
  changes-in-retries: [/timestamp, /data] # a retry contains the object's latest state
  payload: { object: /data, names: snake_case }

easypost:
  signature: { header: X-Hmac-Signature, value: "hmac-sha256-hex={hex}" }
  id: "{/id}"
  type: "{/description}"
  time: "{/created_at}"
  subject: "{/result/id}"
  changes-in-retries: [/status, /pending_urls, /completed_urls, /updated_at]
  payload: { object: /result, names: snake_case }

elevenlabs:
  signature: { header: ElevenLabs-Signature, value: "v0={hex}", content: "{ElevenLabs-Signature:t}.{body}", timestamp: "{ElevenLabs-Signature:t}", tolerance: 30m }
  type: "{/type}"
  time: "{/event_timestamp}"
  subject: "{/data/conversation_id}"
  payload: { object: /data, names: snake_case, times: seconds }

fingerprint:
  signature: { header: FPJS-Event-Signature, value: "v1={hex}" }
  type: "identification"
  time: "{/timestamp}"
  subject: "{/visitorId|/identification/visitor_id}"
  payload: { names: camel-case, times: milliseconds }

firecrawl:
  signature: { header: X-Firecrawl-Signature, value: "sha256={hex}" }
  type: "{/type}"
  subject: "{/id}"
  payload: { names: camel-case }

gitea:
  signature: { header: X-Gitea-Signature }
  id: "{X-Gitea-Delivery}"
  type: "{X-Gitea-Event}[.{/action}]"
  time: "{/comment/updated_at|/pull_request/updated_at|/issue/updated_at}"
  subject: "{/repository/full_name|/organization/username|/sender/login}[#{/comment/id|/number|/issue/number|/ref|/release/tag_name}]"
  extensions: { repository: "{/repository/full_name}" }
  payload: { names: snake_case }

github:
  signature: { header: X-Hub-Signature-256, value: "sha256={hex}" }
  id: "{X-GitHub-Delivery}"
  type: "com.github.{X-GitHub-Event}[{X-GitHub-Event=membership}.{/scope}]\
    [{X-GitHub-Event!=deployment}{X-GitHub-Event!=github_app_authorization}.{/deployment_status/state|/action|/ref_type}]"
  # An event may contain related objects too, so a job comes before its deployment, and an issue before its milestone.
  time: "{/comment/updated_at|/review/submitted_at|/pull_request/updated_at|/issue/updated_at|/discussion/updated_at|\
    /workflow_job/completed_at|/workflow_job/started_at|/deployment_status/updated_at|/deployment/updated_at|\
    /check_run/completed_at|/check_run/started_at|/check_suite/updated_at|/workflow_run/updated_at|/alert/updated_at|\
    /milestone/updated_at|/release/updated_at|/projects_v2_item/updated_at|/security_advisory/updated_at|/rule/updated_at|/updated_at}"
  subject: "{/repository/full_name|/organization/login|/installation/account/login|/marketplace_purchase/account/login|\
    /sponsorship/sponsorable/login|/security_advisory/ghsa_id|/enterprise/slug|/sender/login}\
    [#{/comment/id|/review/id|/number|/issue/number|/pull_request/number|/alert/number|/ref|/sha|/release/id|/check_run/id|\
    /workflow_job/id|/check_suite/id|/deployment/id|/workflow_run/id|/discussion/number|/milestone/number|/label/id|/rule/id|/key/id|\
    /forkee/id|/package/id|/registry_package/id|/project/id|/project_card/id|/project_column/id|/projects_v2_item/id|\
    /merge_group/head_sha|/alert/id|/member/login|/membership/user/login|/blocked_user/login|/team/slug|/sponsorship/sponsor/login}]"
  extensions: { repository: "{/repository/full_name}" }
  payload: { names: snake_case, times: seconds }

gitlab:
  # Before 17.4 there is no Idempotency-Key. Several webhooks can share an X-Gitlab-Event-UUID, so the hash is added.
  signature: *standard
  other-signature: { header: X-Gitlab-Token, value: "{secret}" }
  id: "[{webhook-id|svix-id|Idempotency-Key=}{X-Gitlab-Event-UUID}:]{webhook-id|svix-id|Idempotency-Key|hash}"
  type: "{X-Gitlab-Event}"
  time: "{/object_attributes/updated_at|/status_changed_at|/build_finished_at|/build_started_at|/build_created_at}"
  subject: "{/project/path_with_namespace}"
  extensions: { instance: "{X-Gitlab-Instance}" }
  payload: { names: snake_case }

gocardless:
  signature: { header: Webhook-Signature }
  events: /events
  id: "{/id}"
  type: "{/resource_type}.{/action}"
  time: "{/created_at}"
  payload: { names: snake_case }

gr4vy:
  signature: { header: X-Gr4vy-Webhook-Signatures, content: "{X-Gr4vy-Webhook-Timestamp}.{body}", timestamp: "{X-Gr4vy-Webhook-Timestamp}" }
  id: "{/id}"
  type: "{/name}"
  time: "{/created_at}"
  subject: "{/target/id}"
  payload: { object: /target, names: snake_case }

granola:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/event_type}"
  time: "{/occurred_at}"
  subject: "{/note_id}"
  payload: { names: snake_case }

hookdeck:
  signature: { header: X-Hookdeck-Signature, value: "{base64}" }
  other-signature: { header: X-Hookdeck-Signature-2, value: "{base64}" }
  id: "{X-Hookdeck-EventID}:{hash}"
  type: "{/type|X-Hookdeck-Source-Name|'event'}"
  extensions: { sourcename: "{X-Hookdeck-Source-Name}" }

hubspot:
  # A workflow's webhook has neither id nor type: the same object in the same state is a duplicate.
  signature: { header: X-HubSpot-Signature-v3, value: "{base64}", content: "POST{url}{body}{X-HubSpot-Request-Timestamp}", timestamp: "{X-HubSpot-Request-Timestamp}", timestamp-format: milliseconds }
  id: "[{/portalId}-][{/subscriptionId}-]{/eventId|hash}[-{/occurredAt}][-{/objectId}][-{/fromObjectId}-{/toObjectId}]" # eventId alone is not unique
  events: /
  type: "{/subscriptionType|/eventType|'workflow'}"
  time: "{/occurredAt}"
  subject: "{/objectId|/fromObjectId|/vid}"
  changes-in-retries: [/attemptNumber]
  retries: true # https://github.com/hookdeck/webhook-skills/blob/main/skills/hubspot-webhooks/references/overview.md
  payload: { names: camel-case, times: milliseconds }

imagekit:
  signature: { <<: *standard, key: "{text}" }
  id: "{/id}"
  type: "{/type}"
  time: "{/created_at}"
  subject: "{/data/fileId}"
  payload: { names: camel-case }

increase:
  signature: { <<: *standard, key: "{text}" }
  id: "{/id}"
  type: "{/category}"
  time: "{/created_at}"
  subject: "{/associated_object_id}"
  payload: { names: snake_case }

infisical:
  # Project webhooks of the type General. They have no id, and their timestamp is the time of sending, so a retry may be recorded as a new event.
  signature: { header: x-infisical-signature, timestamp: "{/timestamp|x-infisical-signature:t}", timestamp-format: milliseconds, separator: ";" }
  type: "{/event}"
  time: "{/timestamp}"
  subject: "{/project/projectId|/project/workspaceId}"
  payload: { names: camel-case, times: milliseconds }

intercom:
  signature: { header: X-Hub-Signature, value: "sha1={hex}", algorithm: HmacSHA1 }
  id: "{/id|hash}"
  type: "{/topic}"
  time: "{/created_at}"
  subject: "{/data/item/id}"
  changes-in-retries: [/delivery_attempts, /delivery_status, /first_sent_at, /delivered_at]
  payload: { object: /data/item, names: snake_case, times: seconds }

jira:
  # Webhooks that an administrator registers; webhooks of apps are signed differently.
  signature: { header: X-Hub-Signature, value: "sha256={hex}" }
  id: "{X-Atlassian-Webhook-Identifier|hash}"
  type: "{/webhookEvent}"
  time: "{/timestamp}"
  subject: "{/issue/key}"
  payload: { names: camel-case, times: milliseconds }

klarna:
  # The Notifications API only: the older push URLs are not signed.
  signature: { header: Klarna-Signature }
  id: "{/metadata/event_id}"
  type: "{/metadata/event_type}"
  time: "{/metadata/occurred_at}"
  schema-version: "{/metadata/event_version}"
  payload: { object: /payload, names: snake_case }

kontent-ai:
  # There is no id, so the same action on an object with the same last_modified is a duplicate.
  signature: { header: X-Kontent-ai-Signature, value: "{base64}" }
  events: /notifications
  type: "{/message/object_type}.{/message/action}"
  time: "{/data/system/last_modified}"
  subject: "{/data/system/id}"
  payload: { object: /data, names: snake_case }

langfuse:
  signature: { header: x-langfuse-signature, value: "v1={hex}", content: "{x-langfuse-signature:t}.{body}", timestamp: "{x-langfuse-signature:t}" }
  id: "{/id}"
  type: "{/type}[.{/action}]"
  time: "{/timestamp}"
  subject: "{/prompt/name}"
  schema-version: "{/apiVersion}"
  payload: { names: camel-case }

lemonsqueezy:
  signature: { header: X-Signature }
  type: "{/meta/event_name}"
  time: "{/data/attributes/updated_at}"
  subject: "{/data/id}"
  payload: { object: /data, names: snake_case }

lettermint:
  signature: { header: X-Lettermint-Signature, value: "v1={hex}", content: "{X-Lettermint-Signature:t}.{body}", timestamp: "{X-Lettermint-Signature:t}" }
  id: "{/id}"
  type: "{/event}"
  time: "{/timestamp}"
  subject: "{/data/message_id}"
  payload: { object: /data, names: snake_case }

line:
  signature: { header: X-Line-Signature, value: "{base64}" }
  events: /events
  id: "{/webhookEventId}"
  type: "{/type}"
  time: "{/timestamp}"
  subject: "{/source/groupId|/source/roomId|/source/userId}"
  extensions: { destination: "{../destination}" }
  changes-in-retries: [/deliveryContext]
  payload: { names: camel-case, times: milliseconds }

linear:
  signature: { header: Linear-Signature, timestamp: "{/webhookTimestamp}", timestamp-format: milliseconds }
  id: "{Linear-Delivery}"
  type: "{/type|Linear-Event}[.{/action}]"
  time: "{/createdAt}"
  subject: "{/data/id}"
  changes-in-retries: [/webhookTimestamp]
  retries: true # https://developers.linear.app/docs/graphql/webhooks
  payload: { names: camel-case, times: milliseconds }

linq:
  signature: *standard
  id: "{/event_id}"
  type: "{/event_type}"
  time: "{/created_at}"
  schema-version: "{/webhook_version}"
  payload: { object: /data, names: snake_case }

lithic:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/event_type}"
  subject: "{/token|/card_token}"
  payload: { names: snake_case }

liveblocks:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/type}"
  subject: "{/data/roomId}"
  payload: { object: /data, names: camel-case }

loops:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/eventName}"
  time: "{/eventTime}"
  subject: "{/contactIdentity/id}"
  schema-version: "{/webhookSchemaVersion}"
  payload: { names: camel-case, times: seconds }

mailersend:
  signature: { header: Signature }
  type: "{/type}"
  time: "{/created_at}"
  subject: "{/data/email_id}"
  verification: { when: "{/type=webhook.test}", signed: false, answer: ok }
  payload: { object: /data, names: snake_case }

mailgun:
  # Mailgun signs a token, not the event: whoever reads the signature in one request can forge other events. So the signature is never stored.
  signature: { from: "{/signature/signature}", content: "{/signature/timestamp}{/signature/token}", outside-events: true, timestamp: "{/signature/timestamp}", tolerance: 9h }
  events: /event-data
  id: "{/id}[:{/timestamp}]" # the id alone is unique only within one day
  type: "{/event}"
  time: "{/timestamp}"
  subject: "{/message/headers/message-id}"
  payload: { names: kebab-case, times: seconds }

mailtrap:
  # For the format JSON, not JSON Lines.
  signature: { header: Mailtrap-Signature }
  events: /events
  id: "{/event_id|hash}"
  type: "{/event}"
  time: "{/timestamp}"
  subject: "{/message_id}"
  payload: { names: snake_case, times: seconds }

meta:
  signature: { header: X-Hub-Signature-256, value: "sha256={hex}" }
  events: /entry
  lists: [/changes, /messaging, /changes/0/value/messages, /changes/0/value/statuses]
  type: "{/changes/0/field|/changed_fields/0|/field|'messaging'}"
  time: "{/time}"
  subject: "{/id}"
  extensions: { object: "{../object}" }
  verification: { method: GET, secret: "{?hub.verify_token}", answer: "{?hub.challenge}" }
  retries: true # https://github.com/hookdeck/webhook-skills/blob/main/skills/whatsapp-webhooks/references/overview.md
  payload: { names: snake_case }

metronome:
  signature: { header: Metronome-Webhook-Signature, content: "{X-Metronome-Date|Date}\n{body}", timestamp: "{X-Metronome-Date|Date}", timestamp-format: http-date }
  id: "{/id}"
  type: "{/type}"
  time: "{/timestamp|/properties/timestamp}"
  subject: "{/customer_id|/properties/customer_id}"
  payload: { names: snake_case }

modern-treasury:
  signature: { header: X-Signature }
  id: "{X-Webhook-ID}"
  type: "{X-Topic}.{/event}"
  time: "{/data/updated_at}"
  subject: "{/data/id}"
  extensions: { live: "{X-Live-Mode}", organization: "{X-Organization-ID}" }
  payload: { object: /data, names: snake_case }

mollie:
  # Next-gen webhooks only: calls to a payment's webhookUrl are not signed.
  signature: { header: X-Mollie-Signature, value: "sha256={hex}" }
  id: "{/id}"
  type: "{/type}"
  time: "{/createdAt}"
  subject: "{/entityId}"
  payload: { names: camel-case }

mux:
  signature: { header: Mux-Signature, value: "v1={hex}", content: "{Mux-Signature:t}.{body}", timestamp: "{Mux-Signature:t}" }
  id: "{/id}"
  type: "{/type}"
  time: "{/created_at}"
  subject: "{/object/id}"
  changes-in-retries: [/attempts]
  payload: { object: /data, names: snake_case }

notion:
  # Notion sends the secret once, as verification_token in its first request: read it in a proxy or tunnel.
  signature: { header: X-Notion-Signature, value: "sha256={hex}" }
  id: "{/id}"
  type: "{/type}"
  time: "{/timestamp}"
  subject: "{/entity/id}"
  schema-version: "{/api_version}"
  verification: { when: "{/verification_token}", signed: false, answer: ok }
  changes-in-retries: [/attempt_number]
  payload: { names: snake_case }

okta:
  signature: { header: Authorization, value: "{secret}" }
  other-signature: { header: Authorization, value: "Basic {basic}" }
  events: /data/events
  id: "{/uuid}"
  type: "{/eventType}"
  time: "{/published}"
  subject: "{/target/0/id}"
  extensions: { hook: "{../source}" }
  verification: { method: GET, answer: '{"verification":"{X-Okta-Verification-Challenge}"}' }
  payload: { names: camel-case }

onfido:
  signature: { header: X-SHA2-Signature }
  type: "{/payload/action}"
  time: "{/payload/object/completed_at_iso8601}"
  subject: "{/payload/object/id}"
  payload: { object: /payload/object, names: snake_case }

openai:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/type}"
  time: "{/created_at}"
  subject: "{/data/id}"
  retries: true # https://github.com/hookdeck/webhook-skills/blob/main/skills/openai-webhooks/references/
  payload: { object: /data, names: snake_case, times: seconds }

orb:
  signature: { header: X-Orb-Signature, value: "v1={hex}", content: "v1:{X-Orb-Timestamp}:{body}", timestamp: "{X-Orb-Timestamp}", timestamp-format: without-zone }
  id: "{/id}"
  type: "{/type}"
  time: "{/created_at}"
  payload: { names: snake_case }

paddle:
  signature: { header: Paddle-Signature, value: "h1={hex}", content: "{Paddle-Signature:ts}:{body}", timestamp: "{Paddle-Signature:ts}", separator: ";" }
  id: "{/event_id}"
  type: "{/event_type}"
  time: "{/occurred_at}"
  subject: "{/data/id}"
  changes-in-retries: [/notification_id] # changes when Paddle replays an event
  retries: true # https://developer.paddle.com/webhooks/about/respond-to-webhooks
  payload: { object: /data, names: snake_case }

pagerduty:
  signature: { header: X-PagerDuty-Signature, value: "v1={hex}" }
  id: "{/event/id}"
  type: "{/event/event_type}"
  time: "{/event/occurred_at}"
  subject: "{/event/data/id}"
  payload: { object: /event/data, names: snake_case }

paystack:
  signature: { header: x-paystack-signature, algorithm: HmacSHA512 }
  type: "{/event}"
  subject: "{/data/reference}"
  payload: { names: snake_case }

pipedrive:
  # The second value in each placeholder is for webhooks of version 1.
  signature: { header: Authorization, value: "Basic {basic}" }
  id: "{/meta/id}-{/meta/entity_id|/meta/timestamp_micro}[{/meta/v=1}-{/meta/action}.{/meta/object}]"
  type: "{/meta/action}.{/meta/entity|/meta/object}"
  time: "{/meta/timestamp}"
  subject: "{/meta/entity_id|/meta/id}"
  schema-version: "{/meta/version}"
  changes-in-retries: [/meta/attempt, /retry]
  payload: { names: snake_case }

plain:
  signature: { header: Plain-Request-Signature, timestamp: "{/webhookMetadata/webhookDeliveryAttemptTimestamp}", timestamp-format: rfc-3339 }
  id: "{/id}"
  type: "{/type}"
  time: "{/timestamp}"
  subject: "{/payload/thread/id|/payload/customer/id}"
  schema-version: "{/webhookMetadata/webhookTargetVersion}"
  changes-in-retries: [/webhookMetadata/webhookDeliveryAttemptId, /webhookMetadata/webhookDeliveryAttemptNumber, /webhookMetadata/webhookDeliveryAttemptTimestamp]
  payload: { object: /payload, names: camel-case }

planetscale:
  signature: { header: X-PlanetScale-Signature }
  type: "{/event}"
  time: "{/timestamp}"
  subject: "{/resource/id}"
  payload: { object: /resource, names: snake_case, times: seconds }

polar:
  signature: { <<: *standard, key: "{text}" }
  other-signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/type}"
  time: "{/timestamp}"
  subject: "{/data/id}"
  schema-version: "{/api_version}"
  payload: { object: /data, names: snake_case }

portone:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/type}"
  time: "{/timestamp}"
  subject: "{/data/paymentId}"
  payload: { object: /data, names: camel-case }

postmark:
  signature: { header: Authorization, value: "Basic {basic}" }
  type: "{/RecordType|'Inbound'}"
  time: "{/DeliveredAt|/BouncedAt|/ReceivedAt|/ChangedAt}"
  subject: "{/MessageID}"
  retries: true # https://github.com/hookdeck/webhook-skills/blob/main/skills/postmark-webhooks/references/
  payload: { names: pascal-case }

pusher:
  # A batch stays one event, because its items have neither id nor time.
  signature: { header: X-Pusher-Signature }
  type: "{/events/0/name}"
  time: "{/time_ms}"
  subject: "{/events/0/channel}"
  extensions: { app: "{X-Pusher-Key}" }
  payload: { names: snake_case, times: milliseconds }

razorpay:
  signature: { header: X-Razorpay-Signature }
  id: "{x-razorpay-event-id|hash}"
  type: "{/event}"
  time: "{/created_at}"
  retries: true # https://razorpay.com/docs/webhooks/best-practices
  payload: { object: /payload, names: snake_case, times: seconds }

recall-ai:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/event}"
  time: "{/data/data/updated_at}"
  subject: "{/data/bot/id}"
  payload: { object: /data, names: snake_case }

recurly:
  # Choose JSON: XML is not signed.
  signature: { header: recurly-signature, content: "{recurly-signature:0}.{body}", timestamp: "{recurly-signature:0}", timestamp-format: milliseconds }
  id: "{recurly-notification-id|hash}"
  type: "{/object_type}.{/event_type}"
  time: "{/event_time}"
  payload: { names: snake_case }

replicate:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/status}"
  time: "{/completed_at}"
  subject: "{/id}"
  payload: { names: snake_case }

resend:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/type}"
  time: "{/created_at}"
  subject: "{/data/email_id|/data/id}"
  retries: true # https://github.com/hookdeck/webhook-skills/blob/main/skills/resend-webhooks/references/
  payload: { object: /data, names: snake_case }

retell:
  signature: { header: X-Retell-Signature, value: "d={hex}", content: "{body}{X-Retell-Signature:v}", timestamp: "{X-Retell-Signature:v}", timestamp-format: milliseconds }
  type: "{/event}"
  subject: "{/call/call_id|/chat/chat_id}"
  payload: { names: snake_case, times: milliseconds }

revolut:
  # The Merchant API sends neither id nor time: an order's second event of the same type counts as a duplicate.
  signature: { header: Revolut-Signature, value: "v1={hex}", content: "v1.{Revolut-Request-Timestamp}.{body}", timestamp: "{Revolut-Request-Timestamp}", timestamp-format: milliseconds }
  type: "{/event}"
  time: "{/timestamp}"
  subject: "{/data/id|/order_id}"
  payload: { names: snake_case }

sanity:
  signature: { header: sanity-webhook-signature, value: "v1={base64url}", content: "{sanity-webhook-signature:t}.{body}", timestamp: "{sanity-webhook-signature:t}", timestamp-format: milliseconds, tolerance: 35m }
  id: "{idempotency-key}"
  type: "{sanity-operation}"
  time: "{sanity-transaction-time}"
  subject: "{sanity-document-id}"
  extensions: { project: "{sanity-project-id}", dataset: "{sanity-dataset}" }

sendgrid:
  signature: { header: X-Twilio-Email-Event-Webhook-Signature, value: "{base64}", content: "{X-Twilio-Email-Event-Webhook-Timestamp}{body}", timestamp: "{X-Twilio-Email-Event-Webhook-Timestamp}", tolerance: 25h, algorithm: SHA256withECDSA, key: "{base64}" }
  id: "{/sg_event_id|hash}"
  events: /
  type: "{/event}"
  time: "{/timestamp}"
  subject: "{/sg_message_id}"
  payload: { names: snake_case, times: seconds }

sentry:
  # The id identifies the request, so a retry may have a different id.
  signature: { header: Sentry-Hook-Signature }
  id: "{Request-ID|hash}"
  type: "{Sentry-Hook-Resource}[.{/action}]"
  time: "{Sentry-Hook-Timestamp}"
  subject: "{/data/issue/id}"
  payload: { names: camel-case }

shopify:
  # The headers without X- belong to the newer Shopify Events.
  signature: { header: X-Shopify-Hmac-Sha256|Shopify-Hmac-Sha256, value: "{base64}" }
  id: "{X-Shopify-Webhook-Id|Shopify-Webhook-Id|Shopify-Event-Id}"
  type: "{X-Shopify-Topic|Shopify-Topic}[{X-Shopify-Topic=}.{Shopify-Action}]"
  time: "{X-Shopify-Triggered-At|Shopify-Triggered-At}"
  subject: "{/id|Shopify-Resource-Id|/admin_graphql_api_id|/fulfillment_order/id|/original_fulfillment_order/id|\
    /order_id|/order_edit/order_id|/subscription_contract_id|/inventory_item_id|/customer_id|/product_id|/collection_id|/product_listing/product_id|\
    /collection_listing/collection_id|/app_subscription/admin_graphql_api_id}"
  schema-version: "{X-Shopify-API-Version|Shopify-API-Version}"
  extensions: { shop: "{X-Shopify-Shop-Domain|Shopify-Shop-Domain}", test: "{X-Shopify-Test}" }
  retries: true # https://shopify.dev/changelog/updates-to-webhook-retry-mechanism
  payload: { names: snake_case }

slack:
  # Commands and dialogs get an empty response: Slack would display a body, and would leave the dialog open.
  signature: { header: X-Slack-Signature, value: "v0={hex}", content: "v0:{X-Slack-Request-Timestamp}:{body}", timestamp: "{X-Slack-Request-Timestamp}" }
  id: "{/event_id|hash}"
  type: "{/event/type|/type|/command}"
  time: "{/event/event_ts|/event_time}"
  verification: { when: "{/type=url_verification}", answer: "{/challenge}" }
  ping: "{/ssl_check|?ssl_check=1}"
  answer: { when: "{/event_id=}", body: "" }
  payload: { names: snake_case, times: seconds }

square:
  signature: { header: x-square-hmacsha256-signature, value: "{base64}", content: "{url}{body}" }
  id: "{/event_id}"
  type: "{/type}"
  time: "{/created_at}"
  subject: "{/data/id}"
  schema-version: "{square-version}"
  extensions: { environment: "{square-environment}" }
  retries: true # https://developer.squareup.com/docs/webhooks/troubleshooting
  payload: { object: /data, names: snake_case }

stream:
  # Disable webhook compression in Stream's dashboard.
  signature: { header: X-Signature }
  id: "{X-Webhook-Id|hash}"
  type: "{/type}"
  time: "{/created_at}"
  subject: "{/cid|/call_cid}"
  payload: { names: snake_case }

stripe:
  signature: { header: Stripe-Signature, value: "v1={hex}", content: "{Stripe-Signature:t}.{body}", timestamp: "{Stripe-Signature:t}" }
  id: "{/id}"
  type: "{/type}"
  time: "{/created}"
  subject: "{/data/object/id|/related_object/id|/data/object/customer|/data/object/object|/object}" # invoice.upcoming has no id
  schema-version: "{/api_version}"
  changes-in-retries: [/pending_webhooks]
  same-id-in-all-versions: true # during an upgrade, two endpoints get each event: https://docs.stripe.com/webhooks/versioning
  retries: true # https://docs.stripe.com/webhooks/process-undelivered-events
  payload: { object: /data/object, names: snake_case, times: seconds }

supabase:
  # Database webhooks have no id: a change that equals an earlier one is a duplicate, so the table needs a column such as updated_at.
  signature: { header: Authorization, value: "Bearer {secret}" }
  type: "{/type}"
  subject: "{/schema}.{/table}"
  payload: { names: snake_case }

surge:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/type}"
  time: "{/timestamp}"
  subject: "{/data/id}"
  payload: { object: /data, names: snake_case }

svix:
  # Each sender that uses Svix chooses its own body.
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/type|/event_type|/eventType|/event|'message'}"
  retries: true # https://docs.svix.com/retries

tailscale:
  signature: { header: Tailscale-Webhook-Signature, value: "v1={hex}", content: "{Tailscale-Webhook-Signature:t}.{body}", timestamp: "{Tailscale-Webhook-Signature:t}" }
  events: /
  type: "{/type}"
  time: "{/timestamp}"
  subject: "{/data/nodeID}"
  schema-version: "{/version}"
  payload: { names: camel-case }

telegram:
  # Ids are counted for each bot: configure one producer for each.
  signature: { header: X-Telegram-Bot-Api-Secret-Token, value: "{secret}" }
  id: "{/update_id}"
  type: update
  time: "{/edited_message/edit_date|/message/date}"
  subject: "{/message/chat/id}"
  payload: { names: snake_case, times: seconds }

telnyx:
  signature: { header: Telnyx-Signature-Ed25519, value: "{base64}", content: "{Telnyx-Timestamp}|{body}", timestamp: "{Telnyx-Timestamp}", algorithm: Ed25519, key: "{base64}" }
  id: "{/data/id}"
  type: "{/data/event_type}"
  time: "{/data/occurred_at}"
  subject: "{/data/payload/id|/data/payload/call_session_id}"
  changes-in-retries: [/meta/attempt, /meta/delivered_to]
  payload: { object: /data/payload, names: snake_case }

twilio:
  # For forms: status callbacks and incoming messages, which get no reply. The receiver cannot control calls.
  signature: { header: X-Twilio-Signature, value: "{base64}", content: "{url}{fields}", algorithm: HmacSHA1 }
  id: "{I-Twilio-Idempotency-Token|hash}"
  type: "[{/EventType|/MessageStatus|/SmsStatus=}{/CallStatus!=}call.]{/EventType|/MessageStatus|/SmsStatus|/CallStatus|'callback'}"
  subject: "{/MessageSid|/CallSid}"
  extensions: { query: "{signed query}" }
  answer: { when: "{/SmsStatus=received}", body: "<Response/>", content-type: text/xml }
  payload: { names: pascal-case }

twitch:
  signature: { header: Twitch-Eventsub-Message-Signature, value: "sha256={hex}", content: "{Twitch-Eventsub-Message-Id}{Twitch-Eventsub-Message-Timestamp}{body}", timestamp: "{Twitch-Eventsub-Message-Timestamp}", timestamp-format: rfc-3339, tolerance: 10m }
  id: "{Twitch-Eventsub-Message-Id}"
  type: "[{Twitch-Eventsub-Message-Type=revocation}revocation.]{/subscription/type}"
  time: "{Twitch-Eventsub-Message-Timestamp}"
  subject: "{/event/broadcaster_user_id}"
  schema-version: "{/subscription/version}"
  verification: { when: "{/challenge}", answer: "{/challenge}" }
  extensions: { messagetype: "{Twitch-Eventsub-Message-Type}" }
  payload: { names: snake_case }

typeform:
  signature: { header: Typeform-Signature, value: "sha256={base64}" }
  id: "{/event_id}"
  type: "{/event_type}"
  time: "{/form_response/submitted_at}"
  subject: "{/form_response/form_id}"
  payload: { object: /form_response, names: snake_case }

vapi:
  # Not for messages that need a response, such as tool-calls and assistant-request.
  signature: { header: Authorization, value: "Bearer {secret}" }
  other-signature: { header: X-Vapi-Secret, value: "{secret}" }
  type: "{/message/type}"
  time: "{/message/timestamp}"
  subject: "{/message/call/id}"
  payload: { object: /message, names: camel-case, times: milliseconds }

vercel:
  signature: { header: x-vercel-signature, algorithm: HmacSHA1 }
  id: "{/id}"
  type: "{/type}"
  time: "{/createdAt}"
  subject: "{/payload/deployment/id|/payload/project/id}"
  retries: true # https://github.com/hookdeck/webhook-skills/blob/main/skills/vercel-webhooks/references/
  payload: { object: /payload, names: camel-case, times: milliseconds }

viber:
  signature: { header: X-Viber-Content-Signature }
  type: "{/event}"
  time: "{/timestamp}"
  subject: "{/sender/id|/user/id|/user_id}"
  payload: { names: snake_case, times: milliseconds }

webflow:
  signature: { header: X-Webflow-Signature, content: "{X-Webflow-Timestamp}:{body}", timestamp: "{X-Webflow-Timestamp}", timestamp-format: milliseconds }
  type: "{/triggerType}"
  subject: "{/payload/id}"
  retries: true # https://github.com/hookdeck/webhook-skills/blob/main/skills/webflow-webhooks/references/
  payload: { object: /payload, names: camel-case }

whatsapp:
  signature: { header: X-Hub-Signature-256, value: "sha256={hex}" }
  events: /entry
  lists: [/changes, /changes/0/value/messages, /changes/0/value/statuses]
  type: "{/changes/0/field}"
  time: "{/time|/changes/0/value/messages/0/timestamp|/changes/0/value/statuses/0/timestamp}"
  subject: "{/id}"
  extensions:
    object: "{../object}"
    message: "{/changes/0/value/messages/0/id|/changes/0/value/statuses/0/id}"
    status: "{/changes/0/value/statuses/0/status}"
  verification: { method: GET, secret: "{?hub.verify_token}", answer: "{?hub.challenge}" }
  retries: true # https://github.com/hookdeck/webhook-skills/blob/main/skills/whatsapp-webhooks/references/overview.md
  payload: { names: snake_case, times: seconds }

whop:
  # Webhooks of API version v1; the older v2 and v5 are signed differently.
  signature: { <<: *standard, key: "{text}" }
  id: "{webhook-id|svix-id}"
  type: "{/type}"
  time: "{/timestamp}"
  subject: "{/data/id}"
  schema-version: "{/api_version}"
  payload: { object: /data, names: snake_case }

wise:
  # Wise signs for all its customers with one key: check that subscription_id is yours.
  signature: { header: X-Signature-SHA256, value: "{base64}", algorithm: SHA256withRSA, key: "{base64}" }
  type: "[{X-Test-Notification=true}test.]{/event_type}"
  time: "{/data/occurred_at}"
  subject: "{/data/resource/id}"
  schema-version: "{/schema_version}"
  changes-in-retries: [/sent_at]
  payload: { object: /data, names: snake_case }

woocommerce:
  # WooCommerce does not retry. A webhook's deliveries within one second share their delivery id.
  signature: { header: X-WC-Webhook-Signature, value: "{base64}" }
  verification: { when: "{/webhook_id}{X-WC-Webhook-Signature=}", signed: false, answer: ok }
  id: "{X-WC-Webhook-Delivery-ID}:{hash}"
  type: "{X-WC-Webhook-Topic}"
  time: "{/date_modified_gmt}Z"
  subject: "{/id}"
  extensions: { shop: "{X-WC-Webhook-Source}" }
  payload: { names: snake_case }

workos:
  signature: { header: WorkOS-Signature, value: "v1={hex}", content: "{WorkOS-Signature:t}.{body}", timestamp: "{WorkOS-Signature:t}", timestamp-format: milliseconds, separator: ", " }
  id: "{/id}"
  type: "{/event}"
  time: "{/created_at}"
  subject: "{/data/id}"
  payload: { object: /data, names: snake_case }

worldline:
  signature: { header: X-GCS-Signature, value: "{base64}" }
  verification: { method: GET, answer: "{X-GCS-Webhooks-Endpoint-Verification}" }
  id: "{/id}"
  type: "{/type}"
  time: "{/created}"
  subject: "{/payment/id|/refund/id|/payout/id|/token/id}"
  schema-version: "{/apiVersion}"
  payload: { names: camel-case }

zendesk:
  signature: { header: X-Zendesk-Webhook-Signature, value: "{base64}", content: "{X-Zendesk-Webhook-Signature-Timestamp}{body}", timestamp: "{X-Zendesk-Webhook-Signature-Timestamp}", timestamp-format: rfc-3339 }
  id: "{X-Zendesk-Webhook-Invocation-Id|hash}"
  type: "{/type|'trigger'}"
  time: "{/time}"
  subject: "{/subject}"
  schema-version: "{/zendesk_event_version}"
  extensions: { account: "{X-Zendesk-Account-Id}" }
  payload: { names: snake_case }

zoom:
  signature: { header: x-zm-signature, value: "v0={hex}", content: "v0:{x-zm-request-timestamp}:{body}", timestamp: "{x-zm-request-timestamp}" }
  type: "{/event}"
  time: "{/event_ts}"
  subject: "{/payload/object/id}"
  verification: { when: "{/event=endpoint.url_validation}", content: "{/payload/plainToken}", answer: '{"plainToken":"{/payload/plainToken}","encryptedToken":"{hex}"}' }
  retries: true # https://developers.zoom.us/blog/webhook-delays.md
  payload: { object: /payload, names: snake_case }
