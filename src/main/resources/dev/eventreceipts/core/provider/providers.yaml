# The definitions of the known providers. Users write the same keys below "webhook:"; src/docs/providers.md explains them.
# .github/CONTRIBUTING.md explains how to add a provider.
# Set payload.object only if all events of the provider have their object there, and payload.times only if all use the same unit.
# Changing an id, a type or a subject turns retries of recorded events into new events or identity conflicts.
# A time must grow with each change of the object: the mode "latest" drops an event whose time is older.
# signature.tolerance must cover the provider's whole retry period, unless the provider is known to re-sign each retry.
# Set retries only if the provider retries for more than a day, with a source in its comment: without it, an outage opens an incident instead of losing events unnoticed.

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
  # A dispute can have several comments. A report's reference is its file name, which all merchant accounts share.
  id: "{/NotificationRequestItem/pspReference|hash}[:{/NotificationRequestItem/eventCode}:{/NotificationRequestItem/success}]\
    [{/NotificationRequestItem/eventCode=ISSUER_COMMENTS}:{hash}]\
    [{/NotificationRequestItem/eventCode=REPORT_AVAILABLE}:{/NotificationRequestItem/merchantAccountCode}]"
  type: "{/NotificationRequestItem/eventCode|/type|/eventType}"
  time: "{/NotificationRequestItem/eventDate|/timestamp|/createdAt}"
  subject: "{/NotificationRequestItem/originalReference|/NotificationRequestItem/pspReference|/data/id|\
    /data/sweep/id|/data/paymentInstrument/id|/data/balanceAccount/id|/data/accountHolder/id|/data/cardOrderItemId|\
    /data/storedPaymentMethodId|/data/pspReference|/data/merchantId}\
    [{/NotificationRequestItem/eventCode=REPORT_AVAILABLE}:{/NotificationRequestItem/merchantAccountCode}]"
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
  # The webhook of a streaming session has no status.
  type: "{/status|'session'}"
  subject: "{/transcript_id|/session_id}"
  payload: { names: snake_case }

attio:
  signature: { header: Attio-Signature }
  events: /events
  id: "{Idempotency-Key}-{hash}"
  type: "{/event_type}"
  subject: "{/id/record_id|/id/entry_id|/id/note_id|/id/task_id|/id/comment_id|/id/attribute_id|/id/list_id}"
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
  # A membership or an assignment has no id, so its subject consists of the ids of its parts.
  subject: "{/data/user_id|/data/object/user_id|/data/object/id|/data/object/organization/id|/data/object/group/id|/log_id}\
    [{/data/object/organization/id!=}#{/data/object/group/id}]\
    [#{/data/object/user/user_id|/data/object/member/id|/data/object/connection/id}][#{/data/object/role/id}]"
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
  subject: "{/data/id|/data/metafield_id|/data/order_id|/data/cart_id|/data/product_id|/data/customer_id|/data/category_id|/data/price_list_id|\
    /data/location_id|/data/page_id|/data/site_id|/data/tree_id|/data/theme_id|/data/uuid}[#{/data/cart_item_id|/data/transaction_id|\
    /data/refund/refund_id|/data/message/order_message_id|/data/variant_id}][{/data/variant_id!=}/{/data/location_id|/data/currency}]"
  payload: { object: /data, names: snake_case, times: seconds }

bitbucket:
  signature: { header: X-Hub-Signature, value: "sha256={hex}" }
  id: "{X-Request-UUID|hash}"
  type: "{X-Event-Key}"
  # A withdrawn approval keeps its date, so /approval/date does not order events.
  time: "{/comment/updated_on|/pullrequest/updated_on|/issue/updated_on}"
  # An update of an issue contains a comment too.
  subject: "{/repository/full_name}[{X-Event-Key!=issue:updated}#comment/{/comment/id}]\
    [{/comment/id=}#pullrequest/{/pullrequest/id}][{X-Event-Key!=issue:comment_created}#issue/{/issue/id}]"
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
  # MEETING_STARTED and MEETING_ENDED are the booking itself, so their createdAt is the booking's.
  time: "[{/payload/uid=}{/triggerEvent=MEETING_STARTED}{/startTime}][{/payload/uid=}{/triggerEvent=MEETING_ENDED}{/endTime}][{/uid=}{/createdAt}]"
  subject: "{/payload/uid|/uid|/payload/bookingUid|/payload/oooEntry/uuid}"
  payload: { names: camel-case }

calendly:
  signature: { header: Calendly-Webhook-Signature, value: "v1={hex}", content: "{Calendly-Webhook-Signature:t}.{body}", timestamp: "{Calendly-Webhook-Signature:t}" }
  type: "{/event}"
  time: "{/created_at}"
  subject: "{/payload/uri}"
  payload: { object: /payload, names: snake_case }

cashfree:
  signature: { header: x-webhook-signature, value: "{base64}", content: "{x-webhook-timestamp}{body}", timestamp: "{x-webhook-timestamp}", timestamp-format: milliseconds, tolerance: 4d }
  type: "{/type|/event_type}"
  time: "{/event_time}"
  subject: "{/data/order/order_id|/data/refund/cf_refund_id|/data/dispute/dispute_id|/data/settlement/settlement_id}"
  schema-version: "{x-webhook-version}"
  payload: { object: /data, names: snake_case }

chargebee:
  signature: { header: Authorization, value: "Basic {basic}" }
  id: "{/id}"
  type: "{/event_type}"
  time: "{/occurred_at}"
  # An event also contains related objects, so the order matters. A customer can have the same id as its subscription.
  subject: "[{/content/customer/id!=}{/content/transaction/id|/content/subscription/id|/content/invoice/id|/content/payment_source/id|\
    /content/virtual_bank_account/id|/content/promotional_credit/id|/content/omnichannel_subscription_item/id|\
    /content/omnichannel_subscription/id|/content/omnichannel_one_time_order/id=}customer/]{/content/transaction/id|\
    /content/subscription/id|/content/invoice/id|/content/payment_source/id|/content/virtual_bank_account/id|\
    /content/promotional_credit/id|/content/omnichannel_subscription_item/id|/content/omnichannel_subscription/id|\
    /content/omnichannel_one_time_order/id|/content/customer/id|/content/credit_note/id|/content/order/id|/content/quote/id|\
    /content/gift/id|/content/contract_term/id|/content/ramp/id|/content/payment_intent/id|/content/payment_voucher/id|\
    /content/item_price/id|/content/item/id|/content/item_family/id|/content/attached_item/id|/content/differential_price/id|\
    /content/price_variant/id|/content/plan/id|/content/addon/id|/content/coupon_set/id|/content/coupon/id|/id}"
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
  # A merge of users and a membership of a directory group have no id.
  subject: "{/data/id|/data/user/id|/data/group/id}[{/data/id=}#{/data/directory_user_id}]"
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
  subject: "[{/metadata/trigger_id}][{/type=composio.connected_account.expired}{/data/id}]"
  payload: { names: snake_case }

customerio:
  signature: { header: X-CIO-Signature, content: "v0:{X-CIO-Timestamp}:{body}", timestamp: "{X-CIO-Timestamp}", tolerance: 8d }
  id: "{/event_id}"
  type: "{/object_type}.{/metric}"
  time: "{/timestamp}"
  subject: "{/data/delivery_id|/data/customer_id}"
  payload: { object: /data, names: snake_case, times: seconds }

deepgram:
  signature: { header: Authorization, value: "Basic {basic}" }
  type: "callback"
  time: "{/metadata/created}"
  subject: "{/metadata/request_id|/request_id}"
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
  subject: "{/target/repository}[:{/target/tag}]"
  retries: true # src/test/programs shows it with the real program
  payload: { object: /target, names: camel-case }

docusign:
  # For Connect's JSON format, with the first or second key of the account.
  signature: { header: X-DocuSign-Signature-1, value: "{base64}" }
  other-signature: { header: X-DocuSign-Signature-2, value: "{base64}" }
  id: "{/event}-{/data/envelopeId|/data/templateId|hash}[-{/data/recipientId}]-{/generatedDateTime|hash}"
  type: "{/event}"
  time: "{/generatedDateTime}"
  # By default, a recipient's event says nothing about the envelope's other recipients.
  subject: "{/data/envelopeId|/data/templateId}[#{/data/recipientId}]"
  schema-version: "{/apiVersion}"
  changes-in-retries: [/retryCount]
  payload: { object: /data, names: camel-case }

dodo:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/type}"
  time: "{/timestamp}"
  # Low balances, dunning and abandoned checkouts have a customer_id but no id. They must not supersede the object that they name.
  subject: "[{/data/id}][{/data/id|/data/customer_id=}{/data/refund_id|/data/dispute_id|/data/payout_id|/data/payment_id|/data/subscription_id}]\
    [{/data/id=}{/data/customer_id}:{/data/credit_entitlement_id|/data/subscription_id|/data/payment_id}]"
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
  subject: "{/data/conversation_id|/data/request_id}"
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
  # A comment's id can equal an issue's number.
  subject: "{/repository/full_name|/organization/username|/sender/login}[#comment/{/comment/id}]\
    [{/comment/id=}#{/number|/issue/number|/ref|/release/tag_name}]"
  extensions: { repository: "{/repository/full_name}" }
  payload: { names: snake_case }

github:
  signature: { header: X-Hub-Signature-256, value: "sha256={hex}" }
  id: "{X-GitHub-Delivery}"
  type: "com.github.{X-GitHub-Event}[{X-GitHub-Event=membership}.{/scope}]\
    [{X-GitHub-Event!=deployment}{X-GitHub-Event!=github_app_authorization}.{/deployment_status/state|/action|/ref_type}]"
  # An event may contain related objects too, so a job comes before its deployment, and an issue before its milestone.
  # Other events than a push carry the time of the repository's last push too.
  time: "[{X-GitHub-Event=push}{/repository/pushed_at}][{X-GitHub-Event!=push}\
    {/comment/updated_at|/review/submitted_at|/pull_request/updated_at|/issue/updated_at|/discussion/updated_at|\
    /workflow_job/completed_at|/workflow_job/started_at|/deployment_status/updated_at|/deployment/updated_at|\
    /check_run/completed_at|/check_run/started_at|/check_suite/updated_at|/workflow_run/updated_at|/alert/updated_at|\
    /milestone/updated_at|/release/updated_at|/projects_v2_item/updated_at|/security_advisory/updated_at|/rule/updated_at|/updated_at}]"
  # Milestones and each kind of alert are numbered separately from issues. A commit has one status for each context.
  subject: "{/repository/full_name|/organization/login|/installation/account/login|/marketplace_purchase/account/login|\
    /sponsorship/sponsorable/login|/security_advisory/ghsa_id|/enterprise/slug|/sender/login}\
    [{X-GitHub-Event=milestone}#milestone/{/milestone/number}][#{X-GitHub-Event}/{/alert/number}]\
    [{/alert/number=}#{/comment/id|/review/id|/number|/issue/number|/pull_request/number|/ref|/sha|/release/id|\
    /workflow_job/id|/check_suite/id|/deployment/id|/check_run/id|/workflow_run/id|/discussion/number|/label/id|/rule/id|/key/id|\
    /forkee/id|/package/id|/registry_package/id|/project/id|/project_card/id|/project_column/id|/projects_v2_item/id|\
    /merge_group/head_sha|/alert/id|/member/login|/membership/user/login|/blocked_user/login|/team/slug|/sponsorship/sponsor/login}]\
    [{X-GitHub-Event=status}/{/context}]"
  extensions: { repository: "{/repository/full_name}" }
  payload: { names: snake_case, times: seconds }

gitlab:
  # Before 17.4 there is no Idempotency-Key. Several webhooks can share an X-Gitlab-Event-UUID, so the hash is added.
  signature: *standard
  other-signature: { header: X-Gitlab-Token, value: "{secret}" }
  id: "[{webhook-id|svix-id|Idempotency-Key=}{X-Gitlab-Event-UUID}:]{webhook-id|svix-id|Idempotency-Key|hash}"
  type: "{X-Gitlab-Event}"
  time: "{/object_attributes/updated_at|/status_changed_at|/build_finished_at|/build_started_at|/build_created_at}"
  # Events of groups, users and vulnerabilities have no /project. Only its URL identifies a vulnerability.
  subject: "{/project/path_with_namespace|/path_with_namespace|/project_path_with_namespace|/project_id|/group/group_id|/group_id|\
    /object_attributes/url|/username}[#{/object_kind}/{/object_attributes/id|/build_id|/deployment_id|/ref}]"
  extensions: { instance: "{X-Gitlab-Instance}" }
  payload: { names: snake_case }

gocardless:
  signature: { header: Webhook-Signature }
  events: /events
  id: "{/id}"
  type: "{/resource_type}.{/action}"
  time: "{/created_at}"
  # An event also links to related resources, so its resource type selects the link.
  subject: "[{/resource_type=billing_requests}{/links/billing_request}][{/resource_type=creditors}{/links/creditor}]\
    [{/resource_type=customers}{/links/customer}][{/resource_type=instalment_schedules}{/links/instalment_schedule}]\
    [{/resource_type=mandates}{/links/mandate}][{/resource_type=organisations}{/links/organisation}]\
    [{/resource_type=outbound_payments}{/links/outbound_payment}][{/resource_type=payer_authorisations}{/links/payer_authorisation}]\
    [{/resource_type=payments}{/links/payment}][{/resource_type=payment_account_transactions}{/links/payment_account_transaction}]\
    [{/resource_type=payouts}{/links/payout}][{/resource_type=refunds}{/links/refund}]\
    [{/resource_type=scheme_identifiers}{/links/scheme_identifier}][{/resource_type=subscriptions}{/links/subscription}]"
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
  # Record ids repeat across accounts, and a change has only one property or association.
  subject: "[{/portalId|/portal-id}/]{/objectId|/fromObjectId|/vid}[#{/propertyName|/toObjectId}]"
  changes-in-retries: [/attemptNumber]
  payload: { names: camel-case, times: milliseconds }

imagekit:
  signature: { <<: *standard, key: "{text}" }
  id: "{/id}"
  type: "{/type}"
  time: "{/created_at}"
  subject: "{/data/fileId|/data/folderId|/request/x_request_id}"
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
  subject: "{/project/projectId|/project/workspaceId}[#{/project/environment}][{/project/secretPath}]"
  payload: { names: camel-case, times: milliseconds }

intercom:
  signature: { header: X-Hub-Signature, value: "sha1={hex}", algorithm: HmacSHA1 }
  id: "{/id|hash}"
  type: "{/topic}"
  time: "{/created_at}"
  # An item that links two objects has no id. If it attaches or detaches a contact, it has no type either.
  subject: "{/data/item/id|/data/item/conversation_id|/data/item/ticket/id|/data/item/conversation/id|/data/item/conversation/model/id|\
    /data/item/company/id|/data/item/contact/id|/data/item/user/id}\
    [{/data/item/id=}#{/data/item/tag/id}][{/data/item/id|/data/item/type=}#{/data/item/contact/id}]"
  changes-in-retries: [/delivery_attempts, /delivery_status, /first_sent_at, /delivered_at]
  payload: { object: /data/item, names: snake_case, times: seconds }

jira:
  # Webhooks that an administrator registers; webhooks of apps are signed differently.
  signature: { header: X-Hub-Signature, value: "sha256={hex}" }
  id: "{X-Atlassian-Webhook-Identifier|hash}"
  type: "{/webhookEvent}"
  time: "{/timestamp}"
  # Each kind of object has its own ids. An update of an issue may contain a comment too.
  subject: "[{/comment/id=}{/issue/key}][{/comment/id!=}{/webhookEvent=jira:issue_updated}{/issue/key}]\
    [{/webhookEvent!=jira:issue_updated}comment/{/comment/id}]\
    [{/issue/key=}worklog/{/worklog/id}][{/issue/key=}issueLink/{/issueLink/id}][{/issue/key=}attachment/{/attachment/id}]\
    [{/issue/key=}sprint/{/sprint/id}][{/issue/key=}board/{/board/id}][{/issue/key=}version/{/version/id}]\
    [{/issue/key=}project/{/project/id}]"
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
  # The languages of a content item share its id, as do its published and preview versions.
  subject: "{/data/system/id}[#{/data/system/language}/{/message/delivery_slot}]"
  payload: { object: /data, names: snake_case }

langfuse:
  signature: { header: x-langfuse-signature, value: "v1={hex}", content: "{x-langfuse-signature:t}.{body}", timestamp: "{x-langfuse-signature:t}" }
  id: "{/id}"
  type: "{/type}[.{/action}]"
  time: "{/timestamp}"
  subject: "{/prompt/name|/payload/monitorId}[#{/prompt/version}]"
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
  # All recipients of a message share its id.
  subject: "{/data/message_id}[#{/data/recipient}]"
  payload: { object: /data, names: snake_case }

line:
  signature: { header: X-Line-Signature, value: "{base64}" }
  events: /events
  id: "{/webhookEventId}"
  type: "{/type}"
  time: "{/timestamp}"
  subject: "{/source/groupId|/source/roomId|/source/userId|../destination}"
  extensions: { destination: "{../destination}" }
  changes-in-retries: [/deliveryContext]
  payload: { names: camel-case, times: milliseconds }

linear:
  signature: { header: Linear-Signature, timestamp: "{/webhookTimestamp}", timestamp-format: milliseconds }
  id: "{Linear-Delivery}"
  type: "{/type|Linear-Event}[.{/action}]"
  time: "{/createdAt}"
  subject: "{/data/id|/issueData/id|/notification/id|/agentSession/id|/appUserId|/organizationId}"
  changes-in-retries: [/webhookTimestamp]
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
  subject: "{/token|/tokenization_token|/tokenization/token|/card_token}"
  payload: { names: snake_case }

liveblocks:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/type}"
  subject: "{/data/roomId|/data/inboxNotificationId}"
  payload: { object: /data, names: camel-case }

loops:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/eventName}"
  time: "{/eventTime}"
  subject: "{/contactIdentity/id}[#{/email/id|/mailingList/id}]"
  schema-version: "{/webhookSchemaVersion}"
  payload: { names: camel-case, times: seconds }

mailersend:
  signature: { header: Signature }
  type: "{/type}"
  time: "{/created_at}"
  # The second value is for the older form of activities.
  subject: "{/data/email_id|/data/email/id|/data/id}"
  verification: { when: "{/type=webhook.test}", signed: false, answer: ok }
  payload: { object: /data, names: snake_case }

mailgun:
  # Mailgun signs a token, not the event: whoever reads the signature in one request can forge other events. So the signature is never stored.
  signature: &mailgun { from: "{/signature/signature}", content: "{/signature/timestamp}{/signature/token}", outside-events: true, timestamp: "{/signature/timestamp}", tolerance: 9h }
  other-signature: { <<: *mailgun, from: "{/signature/parent-signature}" } # a subaccount's event, signed with the primary account's key
  events: /event-data
  id: "{/id}[:{/timestamp}]" # the id alone is unique only within one day
  type: "{/event}"
  time: "{/timestamp}"
  # All recipients of a message or batch share its id.
  subject: "{/message/headers/message-id}[#{/recipient}]"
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

mercadopago:
  # Mercado Pago does not sign the body.
  signature: { header: X-Signature, value: "v1={hex}", content: "id:{?data.id};request-id:{X-Request-Id};ts:{X-Signature:ts};", timestamp: "{X-Signature:ts}" }
  id: "{/id|hash}:{/data/id|hash}" # an order's event may have no id; a merchant order has its own id there, and no data.id
  # Subscriptions and merchant orders have actions that do not name their topic.
  type: "[{/action=created}{/type}.][{/action=updated}{/type}.][{/action=create}{/type}.][{/action=update}{/type}.]{/action|/type}"
  subject: "{/data/id|/id}"
  payload: { names: snake_case }

meta:
  # The entry's time is the time of sending. It tells events apart only if they have no time or id of their own,
  # or if they change an existing object, because the same change can happen again.
  signature: { header: X-Hub-Signature-256, value: "sha256={hex}" }
  events: /entry
  lists: [/changes, /messaging, /standby, /changes/0/value/messages, /changes/0/value/statuses]
  id: "{hash}[{/messaging/0/timestamp|/standby/0/timestamp|/changes/0/value/created_time|/changes/0/value/id=}:{../entry/0/time}]\
    [{/changes/0/value/created_time|/changes/0/value/id!=}{/changes/0/value/verb|/uid|'add'!=add}:{../entry/0/time}]"
  type: "{/changes/0/field|/changed_fields/0|/field|'messaging'}[{/messaging/0/delivery/watermark!=}.delivery][{/messaging/0/read/watermark|\
    /messaging/0/read/mid!=}.read][{/messaging/0/message/is_echo=true}.echo][{/standby/0/recipient/id!=}.standby]"
  time: "{/messaging/0/timestamp|/standby/0/timestamp|/time}"
  subject: "[{/messaging/0/message/is_echo|/standby/0/message/is_echo=true}{/messaging/0/recipient/id|/standby/0/recipient/id}]\
    [{/messaging/0/message/is_echo|/standby/0/message/is_echo!=true}{/messaging/0/sender/id|/messaging/0/sender/user_ref|\
    /standby/0/sender/id|/changes/0/value/leadgen_id|/changes/0/value/comment_id|/changes/0/value/post_id|\
    /changes/0/value/open_graph_story_id|/changes/0/value/id|/id}][{/changes/0/value/item=reaction}#{/changes/0/value/from/id|\
    /changes/0/value/sender_id}]"
  extensions: { object: "{../object}" }
  changes-in-retries: [/time]
  verification: { method: GET, secret: "{?hub.verify_token}", answer: "{?hub.challenge}" }
  payload: { names: snake_case }

metronome:
  signature: { header: Metronome-Webhook-Signature, content: "{X-Metronome-Date|Date}\n{body}", timestamp: "{X-Metronome-Date|Date}", timestamp-format: http-date }
  id: "{/id}"
  type: "{/type}"
  time: "{/timestamp|/properties/timestamp}"
  subject: "{/customer_id|/properties/customer_id|/properties/integration}[#{/commit_id|/credit_id|/contract_id|/properties/alert_id|\
    /properties/invoice_id|/properties/contract_id}]"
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
  # A sign-in may have no target. The first target of a group membership is the user, and that of a single sign-on is the app.
  subject: "{/target/0/id|/actor/id}[{/target/1/type=UserGroup}#{/target/1/id}][{/eventType=user.authentication.sso}#{/actor/id}]"
  extensions: { hook: "{../source}" }
  verification: { method: GET, answer: '{"verification":"{X-Okta-Verification-Challenge}"}' }
  payload: { names: camel-case }

onfido:
  signature: { header: X-SHA2-Signature }
  type: "{/payload/action}"
  time: "{/payload/object/completed_at_iso8601|/payload/object/started_at_iso8601}"
  # A task has the same id in every run of its workflow.
  subject: "[{/payload/resource_type=workflow_task}{/payload/object/workflow_run_id}#]{/payload/object/id}"
  payload: { object: /payload/object, names: snake_case }

openai:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/type}"
  time: "{/created_at}"
  subject: "{/data/id|/data/call_id}"
  retries: true # https://github.com/hookdeck/webhook-skills/blob/main/skills/openai-webhooks/references/
  payload: { object: /data, names: snake_case, times: seconds }

orb:
  signature: { header: X-Orb-Signature, value: "v1={hex}", content: "v1:{X-Orb-Timestamp}:{body}", timestamp: "{X-Orb-Timestamp}", timestamp-format: without-zone }
  id: "{/id}"
  type: "{/type}"
  time: "{/created_at}"
  subject: "{/invoice/id|/subscription/id|/id}"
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
  # Responders, conference bridges and custom fields have no id, and must not supersede their incident or service.
  subject: "{/event/data/id|/event/data/incident/id|/event/data/service/id|/event/data/incident_role_assignments/0/id}\
    [{/event/data/id=}#{/event/data/type}][{/event/data/id=}/{/event/data/user/id}]"
  payload: { object: /event/data, names: snake_case }

paystack:
  signature: { header: x-paystack-signature, algorithm: HmacSHA512 }
  type: "{/event}"
  # A pending refund has no reference of its own, so a refund's subject is its transaction.
  # An authorization code can charge a customer, so the customer stands for it.
  subject: "[{/data/authorization_code!=}{/data/customer/code|/data/customer/customer_code|/event}]\
    [{/data/authorization_code=}{/data/reference|/data/invoice_code|/data/subscription_code|/data/request_code|/data/transaction_reference|\
    /data/id|/data/customer_code|/data/customer/customer_code|/event}]"
  payload: { names: snake_case }

pipedrive:
  # The second value in each placeholder is for webhooks of version 1.
  signature: { header: Authorization, value: "Basic {basic}" }
  id: "{/meta/id}-{/meta/entity_id|/meta/timestamp_micro}[{/meta/v=1}-{/meta/action}.{/meta/object}]"
  type: "{/meta/action}.{/meta/entity|/meta/object}"
  time: "{/meta/timestamp}"
  # Each kind of object is numbered separately.
  subject: "{/meta/entity|/meta/object}/{/meta/entity_id|/meta/id}"
  schema-version: "{/meta/version}"
  changes-in-retries: [/meta/attempt, /retry]
  payload: { names: snake_case }

plain:
  signature: { header: Plain-Request-Signature, timestamp: "{/webhookMetadata/webhookDeliveryAttemptTimestamp}", timestamp-format: rfc-3339 }
  id: "{/id}"
  type: "{/type}"
  time: "{/timestamp}"
  subject: "{/payload/thread/id|/payload/customer/id|/payload/previousCustomer/id|/payload/timelineEntry/id|/payload/previousTimelineEntry/id}"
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
  # All recipients of a message share its id. A reactivation has no message id, so subscription changes use the stream.
  subject: "[{/RecordType!=SubscriptionChange}{/MessageID}][{/RecordType=SubscriptionChange}{/ServerID}/{/MessageStream}][#{/Recipient|/Email}]"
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
  time: "[{/payload/payment_link/entity/id=}{/created_at}]" # all events of a payment link have the time of its creation
  # Many events also contain a payment, so their own object comes first.
  subject: "{/payload/refund/entity/id|/payload/dispute/entity/id|/payload/subscription/entity/id|/payload/payment_link/entity/id|\
    /payload/invoice/entity/id|/payload/service_provider_token/entity/id|/payload/token/entity/id|/payload/payment/entity/id|\
    /payload/payout/entity/id|/payload/settlement/entity/id|/payload/transfer/entity/id|/payload/transaction/entity/id|\
    /payload/payout_link/entity/id|/payload/qr_code/entity/id|/payload/virtual_account/entity/id|/payload/notification/entity/id|\
    /payload/fund_account.validation/entity/id|/payload/payment.downtime/entity/id|/payload/payout.downtime/entity/id|\
    /payload/merchant_product/entity/id|/payload/account/entity/id|/account_id}"
  payload: { object: /payload, names: snake_case, times: seconds }

recall-ai:
  # The time is that of the innermost object's status.
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/event}"
  time: "{/data/data/updated_at|/data/status/created_at}"
  subject: "{/data/transcript/id|/data/participant_events/id|/data/video_mixed/id|/data/video_separate/id|/data/audio_mixed/id|\
    /data/audio_separate/id|/data/meeting_metadata/id|/data/recording/id|/data/bot/id|/data/bot_id|/data/calendar_id}"
  payload: { object: /data, names: snake_case }

recurly:
  # Choose JSON: XML is not signed.
  signature: { header: recurly-signature, content: "{recurly-signature:0}.{body}", timestamp: "{recurly-signature:0}", timestamp-format: milliseconds }
  id: "{recurly-notification-id|hash}"
  type: "{/object_type}.{/event_type}"
  time: "{/event_time}"
  # The id in the body is the object's, not the notification's.
  subject: "{/id}"
  payload: { names: snake_case }

replicate:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/status}"
  # Without a time, a late report of progress would supersede the result.
  time: "{/completed_at|/started_at|/created_at}"
  subject: "{/id}"
  payload: { names: snake_case }

resend:
  signature: *standard
  id: "{webhook-id|svix-id}"
  type: "{/type}"
  time: "{/created_at}"
  # Each recipient of an email has separate events.
  subject: "{/data/draft_id|/data/email_id|/data/id|/data/thread_id|/data/inbox_id}[{/data/draft_id=}#{/data/to/0}]"
  retries: true # https://resend.com/docs/webhooks/retries-and-replays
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
  subject: "{/data/id|/order_id|/subscription_id|/payout_id|/dispute_id}"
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
  # A delayed bounce may have no message id.
  subject: "{/sg_message_id|/email}"
  payload: { names: snake_case, times: seconds }

sentry:
  # Each attempt has a new Request-ID and time. An object is created only once, but other actions can recur with an equal body.
  signature: { header: Sentry-Hook-Signature }
  id: "[{/action=created}{hash}][{/action!=created}{Request-ID|hash}]"
  type: "{Sentry-Hook-Resource}[.{/action}]"
  time: "{Sentry-Hook-Timestamp}"
  subject: "[{/data/issue/id|/data/error/event_id|/data/event/event_id|/data/installation/uuid}]\
    [comment/{/data/comment_id}][metric_alert/{/data/metric_alert/id}]"
  payload: { names: camel-case }

shopify:
  # The headers without X- belong to the newer Shopify Events.
  signature: { header: X-Shopify-Hmac-Sha256|Shopify-Hmac-Sha256, value: "{base64}" }
  id: "{X-Shopify-Webhook-Id|Shopify-Webhook-Id|Shopify-Event-Id}"
  type: "{X-Shopify-Topic|Shopify-Topic}[{X-Shopify-Topic=}.{Shopify-Action}]"
  time: "{X-Shopify-Triggered-At|Shopify-Triggered-At}"
  # An inventory level is an item at a location: inventory_levels/disconnect has no other id.
  subject: "{/id|Shopify-Resource-Id|/inventory_item_id|/admin_graphql_api_id|/fulfillment_order/id|/original_fulfillment_order/id|/order_id|\
    /order_edit/order_id|/subscription_contract_id|/customer_id|/product_id|/collection_id|/product_listing/product_id|\
    /collection_listing/collection_id|/app_subscription/admin_graphql_api_id|/app_purchase_one_time/admin_graphql_api_id|\
    /scheduled_product_listing/product_id|/fulfillment_order_merges/fulfillment_order/id|/company_contact/admin_graphql_api_id|\
    /admin_graphql_api_customer_deleted_id|/productFeed/id|/locale}[{/id=}{/inventory_item_id!=}#{/location_id}][{/id=}#{/cycle_index|\
    /company_location/admin_graphql_api_id}][{/productFeed/id!=}#{/product/id}]"
  schema-version: "{X-Shopify-API-Version|Shopify-API-Version}"
  extensions: { shop: "{X-Shopify-Shop-Domain|Shopify-Shop-Domain}", test: "{X-Shopify-Test}", eventid: "{X-Shopify-Event-Id|Shopify-Event-Id}" }
  changes-in-retries: [eventid] # It does not change, but the ids of stored rejections were computed without it.
  payload: { names: snake_case }

slack:
  # Commands and dialogs get an empty response: Slack would display a body, and would leave the dialog open.
  # A message is identified by its channel and its original ts. A reaction has item/ts, and belongs to a user.
  signature: { header: X-Slack-Signature, value: "v0={hex}", content: "v0:{X-Slack-Request-Timestamp}:{body}", timestamp: "{X-Slack-Request-Timestamp}" }
  id: "{/event_id|hash}"
  type: "{/event/type|/type|/command}"
  time: "{/event/event_ts|/event_time}"
  subject: "{/event/file_id|/event/channel/id|/event/channel|/event/item/channel|/event/channel_id|/event/user/id|/event_id|/view/id|/trigger_id|\
    /user/id|/team_id}[#{/event/deleted_ts|/event/message/ts|/event/ts|/event/item/ts}][{/event/type=member_joined_channel}#{/event/user}]\
    [{/event/type=member_left_channel}#{/event/user}][#{/event/user}:{/event/reaction}]"
  verification: { when: "{/type=url_verification}", answer: "{/challenge}" }
  ping: "{/ssl_check|?ssl_check=1}"
  answer: { when: "{/event_id=}", body: "" }
  payload: { names: snake_case, times: seconds }

square:
  signature: { header: x-square-hmacsha256-signature, value: "{base64}", content: "{url}{body}" }
  id: "{/event_id}"
  type: "{/type}"
  time: "{/created_at}"
  subject: "{/data/object/booking/id|/data/object/vendor/id|/data/id|/merchant_id}" # data.id changes with each version of a booking or vendor
  schema-version: "{square-version}"
  extensions: { environment: "{square-environment}" }
  payload: { object: /data, names: snake_case }

stream:
  # Disable webhook compression in Stream's dashboard.
  signature: { header: X-Signature }
  id: "{X-Webhook-Id|hash}"
  type: "{/type}"
  time: "{/created_at}"
  subject: "{/cid|/call_cid|/user/id}"
  payload: { names: snake_case }

stripe:
  signature: { header: Stripe-Signature, value: "v1={hex}", content: "{Stripe-Signature:t}.{body}", timestamp: "{Stripe-Signature:t}" }
  id: "{/id}"
  type: "{/type}"
  time: "{/created}"
  # invoice.upcoming has no id. Capabilities, balances and settings have the same name in all connected accounts.
  subject: "{/data/object/id|/related_object/id|/data/object/customer|/data/object/object|/object}\
    [{/data/object/object=capability}:{/data/object/account}][{/data/object/id|/related_object/id|/data/object/customer=}:{/account}]"
  schema-version: "{/api_version}"
  # Links to invoices are made at the time of sending; we assume the same for receipts.
  changes-in-retries: [/pending_webhooks, /data/object/hosted_invoice_url, /data/object/invoice_pdf, /data/object/receipt_url]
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
  subject: "{/data/nodeID|/data/user|/tailnet}"
  schema-version: "{/version}"
  payload: { names: camel-case }

telegram:
  # Ids are counted for each bot: configure one producer for each.
  signature: { header: X-Telegram-Bot-Api-Secret-Token, value: "{secret}" }
  id: "{/update_id}"
  type: update
  time: "{/message/date|/edited_message/edit_date|/channel_post/date|/edited_channel_post/edit_date|/business_message/date|\
    /edited_business_message/edit_date|/message_reaction/date|/message_reaction_count/date|/my_chat_member/date|/chat_member/date|\
    /chat_join_request/date}"
  subject: "{/message/chat/id|/edited_message/chat/id|/channel_post/chat/id|/edited_channel_post/chat/id|/business_message/chat/id|\
    /edited_business_message/chat/id|/message_reaction/chat/id|/message_reaction_count/chat/id|/my_chat_member/chat/id|\
    /chat_member/chat/id|/chat_join_request/chat/id|/deleted_business_messages/chat/id|/callback_query/message/chat/id|/poll/id|/update_id}\
    [#{/chat_member/new_chat_member/user/id|/chat_join_request/from/id}]"
  payload: { names: snake_case, times: seconds }

telnyx:
  signature: { header: Telnyx-Signature-Ed25519, value: "{base64}", content: "{Telnyx-Timestamp}|{body}", timestamp: "{Telnyx-Timestamp}", algorithm: Ed25519, key: "{base64}" }
  id: "{/data/id}"
  type: "{/data/event_type}"
  time: "{/data/occurred_at}"
  subject: "{/data/payload/id|/data/payload/call_session_id|/data/payload/fax_id}"
  changes-in-retries: [/meta/attempt, /meta/delivered_to]
  payload: { object: /data/payload, names: snake_case }

twilio:
  # For forms: status callbacks and incoming messages, which get no reply. The receiver cannot control calls.
  # A transcription also has the status of its call.
  signature: { header: X-Twilio-Signature, value: "{base64}", content: "{url}{fields}", optional-port: true, algorithm: HmacSHA1 }
  id: "{I-Twilio-Idempotency-Token|hash}"
  type: "[{/EventType|/MessageStatus|/SmsStatus|/TranscriptionStatus=}{/CallStatus!=}call.][{/TranscriptionStatus!=}transcription.][{/EventType|\
    /TranscriptionStatus|/CallStatus|/StatusCallbackEvent=}{/RecordingStatus!=}recording.]{/MessageStatus|/EventType|/SmsStatus|\
    /TranscriptionStatus|/CallStatus|/StatusCallbackEvent|/RecordingStatus|'callback'}"
  subject: "{/MessageSid|/CallSid|/ConferenceSid|/ParticipantSid|/RoomSid|/ConversationSid|/AccountSid}"
  extensions: { query: "{signed query}" }
  answer: { body: "<Response/>", content-type: text/xml } # https://www.twilio.com/docs/api/errors/15003
  payload: { names: pascal-case }

twitch:
  signature: { header: Twitch-Eventsub-Message-Signature, value: "sha256={hex}", content: "{Twitch-Eventsub-Message-Id}{Twitch-Eventsub-Message-Timestamp}{body}", timestamp: "{Twitch-Eventsub-Message-Timestamp}", timestamp-format: rfc-3339, tolerance: 10m }
  id: "{Twitch-Eventsub-Message-Id}"
  type: "[{Twitch-Eventsub-Message-Type=revocation}revocation.]{/subscription/type}"
  time: "{Twitch-Eventsub-Message-Timestamp}"
  subject: "{/event/broadcaster_user_id|/event/to_broadcaster_user_id|/event/user_id|/subscription/id}"
  schema-version: "{/subscription/version}"
  verification: { when: "{/challenge}", answer: "{/challenge}" }
  extensions: { messagetype: "{Twitch-Eventsub-Message-Type}" }
  payload: { names: snake_case }

typeform:
  signature: { header: Typeform-Signature, value: "sha256={base64}" }
  id: "{/event_id}"
  type: "{/event_type}"
  time: "{/form_response/submitted_at}"
  subject: "{/form_response/form_id}[#{/form_response/token}]"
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
  subject: "{/payload/deployment/id|/payload/project/id|/payload/domain/name|/payload/invoiceId|/payload/configuration/id}"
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
  subject: "{/payload/id|/payload/orderId|/payload/items/0/id|/payload/commentId|/payload/pageId|/payload/siteId}"
  payload: { object: /payload, names: camel-case }

whatsapp:
  signature: { header: X-Hub-Signature-256, value: "sha256={hex}" }
  events: /entry
  lists: [/changes, /changes/0/value/messages, /changes/0/value/statuses]
  type: "{/changes/0/field}[.{/changes/0/value/statuses/0/status}]"
  time: "{/time|/changes/0/value/messages/0/timestamp|/changes/0/value/statuses/0/timestamp|/changes/0/value/calls/0/timestamp|\
    /changes/0/value/message_echoes/0/timestamp|/changes/0/value/user_preferences/0/timestamp}"
  subject: "{/changes/0/value/messages/0/from|/changes/0/value/messages/0/from_user_id|/changes/0/value/statuses/0/id|/changes/0/value/calls/0/id|\
    /changes/0/value/message_echoes/0/id|/changes/0/value/user_preferences/0/wa_id|/changes/0/value/message_template_id|/id}\
    [{/changes/0/field=user_preferences}#preferences]"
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
  time: "{/data/occurred_at|/data/occurredAt}"
  # The resource of a balance update or an incoming payment is the account.
  subject: "{/data/balance_id|/data/transfer/id|/data/resource/id|/data/transfer_id|/data/transaction_id}"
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
  # Customers are numbered separately from orders, products and coupons. An action has only its hook's first argument.
  subject: "[{X-WC-Webhook-Resource=customer}customer/]{/id|/arg}"
  extensions: { shop: "{X-WC-Webhook-Source}" }
  payload: { names: snake_case }

workos:
  signature: { header: WorkOS-Signature, value: "v1={hex}", content: "{WorkOS-Signature:t}.{body}", timestamp: "{WorkOS-Signature:t}", timestamp-format: milliseconds, separator: ", " }
  id: "{/id}"
  type: "{/event}"
  time: "{/created_at}"
  # Group memberships, roles and sign-ins have no id. A sign-in must not supersede a change of its user.
  subject: "[{/data/object=organization_role}{/data/organization_id}#]\
    {/data/id|/data/group/id|/data/organization_domain/id|/data/slug|/id}[{/data/id=}#{/data/user/id}]"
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
  # The last retry comes after 85 minutes, and may have the first signature. A repeated recording has new download addresses.
  signature: { header: x-zm-signature, value: "v0={hex}", content: "v0:{x-zm-request-timestamp}:{body}", timestamp: "{x-zm-request-timestamp}", tolerance: 90m }
  type: "{/event}"
  time: "{/event_ts}"
  subject: "{/payload/object/id|/payload/object/call_id|/payload/object/message_id|/payload/object/meeting_id|/payload/object/session_id|\
    /payload/object/recordings/0/id|/payload/object/call_logs/0/id|hash}[#{/payload/object/participant/participant_uuid|\
    /payload/object/participant/user_id|/payload/object/registrant/id|/payload/object/user/id}]"
  changes-in-retries: [/download_token, /payload/object/recording_files]
  verification: { when: "{/event=endpoint.url_validation}", content: "{/payload/plainToken}", answer: '{"plainToken":"{/payload/plainToken}","encryptedToken":"{hex}"}' }
  payload: { object: /payload, names: snake_case }
