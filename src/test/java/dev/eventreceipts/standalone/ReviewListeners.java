package dev.eventreceipts.standalone;

import dev.eventreceipts.RateLimitedException;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import java.time.Duration;
import java.util.UUID;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.HttpClientErrorException.TooManyRequests;
import org.springframework.web.client.RestClient;

/** The code of the guide "Call other systems". {@code OtherSystemFaultTests} enables it. */
@Component
@Profile("reviews")
class ReviewListeners {

    record PullRequest(int number) {}

    private final JdbcTemplate jdbc;
    private final TransactionTemplate transactions;
    private final RestClient reviewer;

    ReviewListeners(JdbcTemplate jdbc, TransactionTemplate transactions, @Value("${test-server}") String server) {
        this.jdbc = jdbc;
        this.transactions = transactions;
        // Apache's client would repeat a refused request, and allow only five at once.
        this.reviewer = RestClient.builder()
                .requestFactory(new SimpleClientHttpRequestFactory())
                .baseUrl(server)
                .build();
        transactions.executeWithoutResult(
                status -> jdbc.execute("create table if not exists review (number integer primary key, comment text)"));
    }

    @WebhookListener(
            id = "reviews",
            type = "com.acme.review.requested",
            timeout = "2m",
            concurrency = "4",
            maxAttempts = "10")
    @Transactional(propagation = Propagation.NOT_SUPPORTED)
    void review(PullRequest request, Receipt receipt) {
        try {
            String comment = askReviewer(request, receipt.id());
            transactions.executeWithoutResult(status ->
                    jdbc.update("insert into review values (?, ?) on conflict do nothing", request.number(), comment));
        } catch (TooManyRequests e) {
            throw new RateLimitedException(Duration.ofMinutes(1), e);
        }
    }

    @WebhookListener(
            id = "urgent",
            type = "com.acme.review.urgent",
            timeout = "30s",
            concurrency = "20",
            maxAttempts = "1")
    @Transactional(propagation = Propagation.NOT_SUPPORTED)
    void reviewMany(PullRequest request, Receipt receipt) {
        review(request, receipt);
    }

    private String askReviewer(PullRequest request, UUID key) {
        return reviewer.post()
                .header("Idempotency-Key", key.toString())
                .body(request)
                .retrieve()
                .body(String.class);
    }
}
