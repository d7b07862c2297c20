-- A dump of a database that version 1.0.0 has filled. Never change it.
CREATE TABLE public.event_receipts_audit_entry (
    id uuid NOT NULL,
    at timestamp with time zone NOT NULL,
    operator character varying NOT NULL,
    action character varying NOT NULL,
    target character varying NOT NULL,
    reason character varying,
    outcome character varying NOT NULL
);
CREATE TABLE public.event_receipts_event (
    id uuid NOT NULL,
    received_at timestamp with time zone NOT NULL,
    data_is_json boolean NOT NULL,
    data_removed boolean DEFAULT false NOT NULL,
    source character varying NOT NULL,
    event_id character varying NOT NULL,
    type character varying NOT NULL,
    subject character varying,
    event_time character varying,
    dataschema character varying,
    datacontenttype character varying,
    extensions character varying,
    schema_version character varying,
    producer character varying,
    data bytea
);
CREATE TABLE public.event_receipts_history (
    installed_rank integer NOT NULL,
    version character varying(50),
    description character varying(200) NOT NULL,
    type character varying(20) NOT NULL,
    script character varying(1000) NOT NULL,
    checksum integer,
    installed_by character varying(100) NOT NULL,
    installed_on timestamp without time zone DEFAULT now() NOT NULL,
    execution_time integer NOT NULL,
    success boolean NOT NULL
);
CREATE TABLE public.event_receipts_outbox (
    receipt uuid NOT NULL,
    target character varying NOT NULL,
    state character varying DEFAULT 'pending'::character varying NOT NULL,
    due_at timestamp with time zone DEFAULT CURRENT_TIMESTAMP,
    attempts integer DEFAULT 0 NOT NULL,
    retry boolean DEFAULT false NOT NULL,
    claim uuid,
    result character varying,
    keeps_data boolean DEFAULT false NOT NULL,
    changed_at timestamp with time zone DEFAULT CURRENT_TIMESTAMP NOT NULL,
    failed_at timestamp with time zone,
    history character varying
);
CREATE TABLE public.event_receipts_receipt (
    id uuid NOT NULL,
    event uuid NOT NULL,
    recorded_at timestamp with time zone NOT NULL,
    kind bigint NOT NULL,
    schema_version bigint NOT NULL,
    result_version integer NOT NULL,
    input_differed boolean DEFAULT false NOT NULL,
    repeats bigint DEFAULT 0 NOT NULL,
    last_repeated_at timestamp with time zone,
    consumer character varying NOT NULL,
    projection character varying NOT NULL,
    adaptations character varying
);
CREATE TABLE public.event_receipts_rejection (
    id uuid NOT NULL,
    first_seen_at timestamp with time zone NOT NULL,
    last_seen_at timestamp with time zone DEFAULT CURRENT_TIMESTAMP NOT NULL,
    seen bigint DEFAULT 0 NOT NULL,
    size bigint NOT NULL,
    cause bigint NOT NULL,
    source_hash bigint NOT NULL,
    state character varying NOT NULL,
    reason character varying NOT NULL,
    consumer character varying,
    violations character varying NOT NULL,
    source character varying,
    event_id character varying,
    type character varying,
    subject character varying,
    schema_version character varying,
    producer character varying,
    headers character varying NOT NULL,
    body bytea NOT NULL,
    resolution character varying DEFAULT 'open'::character varying NOT NULL,
    closed_at timestamp with time zone,
    receipts uuid[],
    tries bigint DEFAULT 0 NOT NULL,
    last_tried_at timestamp with time zone,
    last_try_reason character varying
);
CREATE TABLE public.event_receipts_replay (
    id uuid NOT NULL,
    state character varying NOT NULL,
    selection json NOT NULL,
    rate integer NOT NULL,
    operator character varying NOT NULL,
    reason character varying,
    created_at timestamp with time zone NOT NULL,
    ended_at timestamp with time zone,
    total bigint NOT NULL,
    results json NOT NULL,
    "position" uuid,
    failed_pages integer DEFAULT 0 NOT NULL,
    failure character varying,
    next_page_at timestamp with time zone NOT NULL
);
CREATE TABLE public.event_receipts_retention (
    recorded_at timestamp with time zone NOT NULL,
    receipt uuid NOT NULL
);
CREATE TABLE public.event_receipts_traffic (
    id bigint NOT NULL,
    period date NOT NULL,
    source character varying NOT NULL,
    type character varying NOT NULL,
    schema_version bigint NOT NULL,
    producer character varying,
    consumer character varying NOT NULL,
    shape bigint NOT NULL,
    events bigint DEFAULT 0 NOT NULL,
    first_at timestamp with time zone NOT NULL,
    last_at timestamp with time zone NOT NULL,
    sample uuid[]
);
CREATE TABLE public.event_receipts_traffic_minute (
    id bigint NOT NULL,
    accepted bigint DEFAULT 0 NOT NULL,
    repeats bigint DEFAULT 0 NOT NULL,
    refused bigint DEFAULT 0 NOT NULL
);
CREATE TABLE public.event_receipts_turn (
    id integer NOT NULL
);
INSERT INTO public.event_receipts_audit_entry VALUES ('8ef0f670-dab4-4be6-b1ff-0748dcc299a8', '2026-12-25 04:18:15.769734+00', 'anonymous', 'dismiss', '/rejections/1304158a-0d48-8357-b27b-d68e91f7a38d', 'test event', 'dismissed');
INSERT INTO public.event_receipts_audit_entry VALUES ('33e76438-750a-4b58-b0b0-c15905fafb43', '2026-12-25 04:18:16.96882+00', 'anonymous', 'replay-start', '/replays/b53375d2-869c-484e-90c0-6831d7e8df2c', 'new target', 'running');
INSERT INTO public.event_receipts_event VALUES ('0006636d-9cd7-1523-89a5-53e2b25c689c', '2026-12-25 04:18:14.190371+00', true, false, 'urn:checkout:orders', 'recorded', 'com.example.order.status.changed', 'order-104', NULL, NULL, 'application/json', NULL, '1', NULL, '\x7b22736368656d6156657273696f6e223a312c226f726465724964223a226f726465722d313034222c22737461747573223a2270616964227d');
INSERT INTO public.event_receipts_history VALUES (1, '1', 'events receipts and rejections', 'SQL', 'V1__events_receipts_and_rejections.sql', 2015248653, 'postgres', '2026-12-25 04:18:00.624488', 213, true);
INSERT INTO public.event_receipts_history VALUES (2, '1.1', 'find events by subject', 'SQL', 'V1_1__find_events_by_subject.sql', 1852021089, 'postgres', '2026-12-25 04:18:00.960348', 7, true);
INSERT INTO public.event_receipts_history VALUES (3, '2', 'keep attempts', 'SQL', 'V2__keep_attempts.sql', 456332959, 'postgres', '2026-12-25 05:13:27.812281', 16, true);
INSERT INTO public.event_receipts_history VALUES (4, '2.1', 'find failed messages', 'SQL', 'V2_1__find_failed_messages.sql', 1544163042, 'postgres', '2026-12-25 05:13:27.902119', 7, true);
INSERT INTO public.event_receipts_history VALUES (5, '3', 'find rejections by subject', 'SQL', 'V3__find_rejections_by_subject.sql', 1902965851, 'postgres', '2026-12-25 05:13:27.944198', 11, true);
INSERT INTO public.event_receipts_outbox VALUES ('21a6d569-2177-8dac-b30e-c6a02655d41f', 'billing', 'pending', '2026-12-25 05:15:26.032696+00', 4, true, NULL, 'not sent: no connection', false, '2026-12-25 04:18:14.331961+00', '2026-12-25 05:13:34.507696+00', '[{"at":"2026-12-25T05:13:34.419597517Z","millis":75,"result":"not sent: no connection","answer":"Connect to http://127.0.0.1:1 failed: Connection refused"}]');
INSERT INTO public.event_receipts_receipt VALUES ('21a6d569-2177-8dac-b30e-c6a02655d41f', '0006636d-9cd7-1523-89a5-53e2b25c689c', '2026-12-25 04:18:14.190371+00', 6508938032120018627, 1, 1, false, 1, '2026-12-25 04:18:14.490802+00', 'orders@1', '{"status":"paid"}', NULL);
INSERT INTO public.event_receipts_rejection VALUES ('0a9f9831-c9d5-8ba0-bbe9-1060a8bbded5', '2026-12-25 04:18:14.583863+00', '2026-12-25 04:18:14.583863+00', 1, 2105, 6940390938729566200, -4556837068005647156, 'contract-update-required', 'schema-version-not-accepted', 'orders@1', '[{"reason":"schema-version-not-accepted","detail":"orders@1 accepts only schema version 1."}]', 'urn:checkout:orders', 'refused', 'com.example.order.status.changed', 'order-104', '2', NULL, '[{"name":"Content-Type","value":"application/json"},{"name":"ce-specversion","value":"1.0"},{"name":"ce-id","value":"refused"},{"name":"ce-source","value":"urn:checkout:orders"},{"name":"ce-type","value":"com.example.order.status.changed"},{"name":"ce-subject","value":"order-104"}]', '\x7b22736368656d6156657273696f6e223a322c226f726465724964223a226f726465722d313034222c22737461747573223a2270616964227d', 'open', NULL, NULL, 0, NULL, NULL);
INSERT INTO public.event_receipts_rejection VALUES ('1304158a-0d48-8357-b27b-d68e91f7a38d', '2026-12-25 04:18:14.80807+00', '2026-12-25 04:18:14.80807+00', 1, 2105, 5073048061297238543, -4556837068005647156, 'contract-update-required', 'schema-version-not-accepted', 'orders@1', '[{"reason":"schema-version-not-accepted","detail":"orders@1 accepts only schema version 1."}]', 'urn:checkout:orders', 'dismissed', 'com.example.order.status.changed', 'order-104', '3', NULL, '[{"name":"Content-Type","value":"application/json"},{"name":"ce-specversion","value":"1.0"},{"name":"ce-id","value":"dismissed"},{"name":"ce-source","value":"urn:checkout:orders"},{"name":"ce-type","value":"com.example.order.status.changed"},{"name":"ce-subject","value":"order-104"}]', '\x7b22736368656d6156657273696f6e223a332c226f726465724964223a226f726465722d313034222c22737461747573223a2270616964227d', 'dismissed', '2026-12-25 04:18:15.769734+00', NULL, 0, NULL, NULL);
INSERT INTO public.event_receipts_replay VALUES ('b53375d2-869c-484e-90c0-6831d7e8df2c', 'FINISHED', '{"events": {"consumer": "orders@1"}}', 500, 'anonymous', 'new target', '2026-12-25 04:18:16.955441+00', '2026-12-25 04:18:18.619904+00', 1, '{"duplicate-or-replay-suppressed": 1}', '0006636d-9cd7-1523-89a5-53e2b25c689c', 0, NULL, '2026-12-25 04:18:18.167111+00');
INSERT INTO public.event_receipts_retention VALUES ('1970-01-01 00:00:00+00', '00000000-0000-0000-0000-000000000000');
INSERT INTO public.event_receipts_traffic VALUES (6508938032120018627, '2026-12-01', 'urn:checkout:orders', 'com.example.order.status.changed', 1, NULL, 'orders@1', -3344518312757331445, 1, '2026-12-25 04:18:14.190371+00', '2026-12-25 04:18:14.190371+00', '{21a6d569-2177-8dac-b30e-c6a02655d41f}');
INSERT INTO public.event_receipts_traffic_minute VALUES (29969538, 1, 1, 2);
INSERT INTO public.event_receipts_turn VALUES (1);
ALTER TABLE ONLY public.event_receipts_audit_entry
    ADD CONSTRAINT event_receipts_audit_entry_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.event_receipts_event
    ADD CONSTRAINT event_receipts_event_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.event_receipts_history
    ADD CONSTRAINT event_receipts_history_pk PRIMARY KEY (installed_rank);
ALTER TABLE ONLY public.event_receipts_outbox
    ADD CONSTRAINT event_receipts_outbox_pkey PRIMARY KEY (receipt);
ALTER TABLE ONLY public.event_receipts_receipt
    ADD CONSTRAINT event_receipts_receipt_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.event_receipts_rejection
    ADD CONSTRAINT event_receipts_rejection_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.event_receipts_replay
    ADD CONSTRAINT event_receipts_replay_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.event_receipts_retention
    ADD CONSTRAINT event_receipts_retention_pkey PRIMARY KEY (receipt);
ALTER TABLE ONLY public.event_receipts_traffic_minute
    ADD CONSTRAINT event_receipts_traffic_minute_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.event_receipts_traffic
    ADD CONSTRAINT event_receipts_traffic_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.event_receipts_turn
    ADD CONSTRAINT event_receipts_turn_pkey PRIMARY KEY (id);
CREATE INDEX event_receipts_audit_entry_by_action ON public.event_receipts_audit_entry USING btree (action, at);
CREATE INDEX event_receipts_audit_entry_by_operator ON public.event_receipts_audit_entry USING btree (operator, at);
CREATE INDEX event_receipts_audit_entry_by_target ON public.event_receipts_audit_entry USING btree (target, at);
CREATE INDEX event_receipts_audit_entry_by_time ON public.event_receipts_audit_entry USING btree (at, id);
CREATE INDEX event_receipts_event_by_subject ON public.event_receipts_event USING btree ("left"((subject)::text, 200) text_pattern_ops);
CREATE INDEX event_receipts_history_s_idx ON public.event_receipts_history USING btree (success);
CREATE INDEX event_receipts_outbox_by_due ON public.event_receipts_outbox USING btree (target, state, retry, due_at);
CREATE INDEX event_receipts_outbox_by_failure ON public.event_receipts_outbox USING btree (target, failed_at) WHERE (failed_at IS NOT NULL);
CREATE INDEX event_receipts_outbox_by_kept_data ON public.event_receipts_outbox USING btree (keeps_data, state, target);
CREATE INDEX event_receipts_outbox_by_result ON public.event_receipts_outbox USING btree (target, result, state, changed_at, receipt) WHERE (failed_at IS NOT NULL);
CREATE INDEX event_receipts_outbox_by_state ON public.event_receipts_outbox USING btree (state, target, changed_at, receipt);
CREATE INDEX event_receipts_receipt_by_kind ON public.event_receipts_receipt USING btree (kind, recorded_at, id);
CREATE INDEX event_receipts_receipt_by_time ON public.event_receipts_receipt USING btree (recorded_at, id);
CREATE INDEX event_receipts_rejection_by_cause ON public.event_receipts_rejection USING btree (resolution, cause, first_seen_at, last_seen_at, source_hash);
CREATE INDEX event_receipts_rejection_by_closing ON public.event_receipts_rejection USING btree (closed_at);
CREATE INDEX event_receipts_rejection_by_event_id ON public.event_receipts_rejection USING hash (event_id);
CREATE INDEX event_receipts_rejection_by_filter ON public.event_receipts_rejection USING btree (resolution, reason, consumer, producer, schema_version, type, state, source_hash);
CREATE INDEX event_receipts_rejection_by_producer ON public.event_receipts_rejection USING btree (producer, size);
CREATE INDEX event_receipts_rejection_by_resolution ON public.event_receipts_rejection USING btree (resolution, id);
CREATE INDEX event_receipts_rejection_by_subject ON public.event_receipts_rejection USING btree ("left"((subject)::text, 200) text_pattern_ops, first_seen_at, id);
CREATE INDEX event_receipts_rejection_by_time ON public.event_receipts_rejection USING btree (first_seen_at, id);
CREATE INDEX event_receipts_replay_by_end ON public.event_receipts_replay USING btree (ended_at);
CREATE INDEX event_receipts_replay_by_start ON public.event_receipts_replay USING btree (created_at);
CREATE INDEX event_receipts_replay_by_state ON public.event_receipts_replay USING btree (state);
CREATE INDEX event_receipts_traffic_by_period ON public.event_receipts_traffic USING btree (period);
