package dev.eventreceipts.support.audit;

import dev.eventreceipts.support.query.Conditions;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.web.Links;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class AuditController {

    private final AuditLog audit;

    AuditController(AuditLog audit) {
        this.audit = audit;
    }

    /** What operators did, newest first. */
    @GetMapping("/audit")
    Page<AuditEntry.View> listAuditEntries(Filter filter, Paging paging) {
        String prefix = Links.to("");
        String link = filter.target;
        String path = link != null && link.startsWith(prefix) ? link.substring(prefix.length()) : link;
        return audit.search()
                .where(Conditions.equal("operator", filter.operator))
                .where(Conditions.equal("action", filter.action))
                .where(Conditions.equal("target", path))
                .between(filter.from, filter.to)
                .read(paging)
                .map(AuditEntry::view);
    }

    /**
     * @param target a link, as in the entries
     * @param from inclusive
     * @param to exclusive
     */
    record Filter(
            @Nullable String operator,
            @Nullable String action,
            @Nullable String target,
            @Nullable Instant from,
            @Nullable Instant to) {}
}
