package dev.eventreceipts.audit;

import dev.eventreceipts.web.Conditions;
import dev.eventreceipts.web.Links;
import dev.eventreceipts.web.Page;
import dev.eventreceipts.web.Paging;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
record AuditController(AuditLog entries) {

    /** What operators did, newest first. */
    @GetMapping("/audit")
    Page<AuditEntry> list(Filter filter, Paging paging) {
        String prefix = Links.to("");
        String link = filter.target;
        String path = link != null && link.startsWith(prefix) ? link.substring(prefix.length()) : link;
        Specification<AuditEntry> conditions = Specification.allOf(
                Conditions.equal("operator", filter.operator),
                Conditions.equal("action", filter.action),
                Conditions.equal("target", path),
                Conditions.between("at", filter.from, filter.to));
        return paging.newestFirst(entries, conditions, "at");
    }

    /**
     * @param target as entries show it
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
