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
class AuditController {

    /** Entries that one statement reads at most, whichever index the database chooses. */
    private static final int SLICE = 50_000;

    private final AuditLog entries;

    AuditController(AuditLog entries) {
        this.entries = entries;
    }

    /** What operators did, newest first. A short or empty page may have a next one. */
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
        if (path != null || (filter.operator == null && filter.action == null)) { // a target has few entries
            return paging.newestFirst(entries, conditions, "at");
        }
        var slices = new Paging.Slices(filter.from, filter.to, start -> entries.findTimeBefore(start, SLICE));
        return paging.search(entries, conditions, slices, "at");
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
