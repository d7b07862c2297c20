package dev.eventreceipts.core.rejection;

import dev.eventreceipts.support.query.Search;
import dev.eventreceipts.support.query.SearchRepository;
import dev.eventreceipts.support.web.ProblemException;
import java.util.Collection;
import java.util.Optional;
import java.util.UUID;
import org.springframework.data.jpa.repository.EntityGraph;
import org.springframework.data.repository.Repository;

/** Reads rejections. Their stored inputs are loaded only if a query asks for the attribute {@code input}. */
public interface RejectionRepository extends Repository<Rejection, UUID>, SearchRepository<Rejection> {

    /** A rejection with its input. */
    @EntityGraph(attributePaths = "input")
    Optional<Rejection> findById(UUID id);

    /** Like {@link #findById}, with status 404 if there is no such rejection. */
    default Rejection require(UUID id) {
        return findById(id).orElseThrow(() -> ProblemException.notFound("rejection"));
    }

    /** These rejections with their inputs, oldest first. */
    default Search<Rejection> searchWithInputs(Collection<UUID> ids) {
        return search().among(ids).oldestFirst().withPayloads("input");
    }

    /** All rejections, by the time at which they were first seen. */
    default Search<Rejection> search() {
        return new Search<>(this, "firstSeenAt", Rejection::id);
    }
}
