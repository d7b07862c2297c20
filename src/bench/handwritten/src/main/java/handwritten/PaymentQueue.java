package handwritten;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.Task;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import java.time.Duration;
import java.time.Instant;
import javax.sql.DataSource;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Books each payment in a task of db-scheduler. One transaction inserts the row and removes the task. */
@Profile("db-scheduler")
@Component
class PaymentQueue implements AutoCloseable {

    private final Task<Payment> book;
    private final Scheduler scheduler;

    PaymentQueue(DataSource database, JdbcTemplate jdbc) {
        jdbc.execute("""
                create table scheduled_tasks (
                    task_name text, task_instance text, primary key (task_name, task_instance),
                    task_data bytea, priority smallint, version bigint not null, execution_time timestamptz not null,
                    picked boolean not null, picked_by text, last_heartbeat timestamptz,
                    last_success timestamptz, last_failure timestamptz, consecutive_failures int);
                create index on scheduled_tasks (execution_time);
                create index on scheduled_tasks (last_heartbeat)""");
        var transactions = new TransactionTemplate(new JdbcTransactionManager(database));
        book = Tasks.custom("book", Payment.class)
                .execute((task, context) -> (result, execution) -> transactions.executeWithoutResult(status -> {
                    task.getData().insert(jdbc);
                    execution.remove();
                }));
        // By default, it would poll every ten seconds, and lock each task singly.
        scheduler = Scheduler.create(new TransactionAwareDataSourceProxy(database), book)
                .pollUsingLockAndFetch(1.0, 4.0)
                .pollingInterval(Duration.ofMillis(500))
                .build();
        scheduler.start();
    }

    /** Adds a task in the caller's transaction, and wakes the scheduler after the commit. */
    void add(Payment payment) {
        scheduler.scheduleIfNotExists(book.instance(payment.eventId(), payment), Instant.now());
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                scheduler.triggerCheckForDueExecutions();
            }
        });
    }

    @Override
    public void close() {
        scheduler.stop();
    }
}
