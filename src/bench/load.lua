-- Posts one event after another. Numbers them from FIRST.
local first, sent = tonumber(os.getenv("FIRST")), 0

function request()
    local n = first + sent
    sent = sent + 1
    local body = string.format('{"schemaVersion":1,"orderId":"order-%d","status":"paid"}', n)
    return string.format(
        "POST /events HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nce-specversion: 1.0\r\n"
            .. "ce-id: evt-%d\r\nce-source: urn:checkout:orders\r\nce-type: com.example.order.status.changed\r\n"
            .. "ce-subject: order-%d\r\nce-time: 2026-01-15T10:00:00Z\r\n"
            .. "ce-dataschema: https://example.test/schemas/order-status/1\r\nContent-Length: %d\r\n\r\n%s",
        n, n, #body, body)
end

function done(summary)
    print("result", summary.requests, summary.duration / 1e6,
        summary.errors.status + summary.errors.connect + summary.errors.read + summary.errors.write + summary.errors.timeout)
end
