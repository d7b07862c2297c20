package dev.eventreceipts.outbound.sender;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.eventreceipts.EventHandler;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import io.cloudevents.CloudEvent;
import io.github.resilience4j.retry.annotation.Retry;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.annotation.Order;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.resilience.annotation.ConcurrencyLimit;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** What happens at startup to handlers whose changes would not happen exactly once. */
@ExtendWith(OutputCaptureExtension.class)
class HandlerTransactionFactoryTests {

    @AutoClose
    private final GenericApplicationContext application = new GenericApplicationContext();

    static class Plain implements EventHandler {
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    @Transactional("primary")
    static class Joining implements EventHandler {
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}

        @Async
        public void sendMail() {}
    }

    static class AsyncMethod implements EventHandler {
        @Async
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    static class InheritedAsyncMethod extends AsyncMethod {}

    @Async
    static class AsyncClass extends Plain {}

    static class NewTransaction implements EventHandler {
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    @jakarta.transaction.Transactional(jakarta.transaction.Transactional.TxType.NOT_SUPPORTED)
    static class NoTransaction implements EventHandler {
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    static class OtherManager implements EventHandler {
        @Transactional("archive")
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                AsyncMethod.class,
                InheritedAsyncMethod.class,
                AsyncClass.class,
                NewTransaction.class,
                NoTransaction.class,
                OtherManager.class
            })
    void handlerThatLeavesItsTransactionStopsTheStart(Class<?> handler) {
        assertThatThrownBy(() -> check(handler))
                .isInstanceOf(InvalidSetupException.class)
                .hasMessageContaining("handler invoices");
    }

    static class Retrying extends Plain {
        @Retryable
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    @Retry
    static class RetryingClass extends Plain {}

    @Cacheable("events")
    @Retention(RetentionPolicy.RUNTIME)
    @interface Once {}

    interface Cached extends EventHandler {
        @Once
        @Override
        void handle(Receipt receipt, CloudEvent event);
    }

    static class CachedByInterface implements Cached {
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    @Caching(cacheable = @Cacheable("events"))
    static class CachedClass extends Plain {}

    @ConcurrencyLimit(1)
    static class Limited extends Plain {}

    static class Ordered extends Plain {
        @Order(1)
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    @Transactional(readOnly = true)
    interface Reading extends EventHandler {
        @Override
        void handle(Receipt receipt, CloudEvent event);
    }

    static class ReadOnly implements Reading {
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    @Transactional(noRollbackFor = IllegalStateException.class)
    @Retention(RetentionPolicy.RUNTIME)
    @interface Lenient {}

    static class NoRollback extends Plain {
        @Lenient
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    static class JakartaNoRollback extends Plain {
        @jakarta.transaction.Transactional(dontRollbackOn = IllegalStateException.class)
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    static class LongTimeout extends Plain {
        @Transactional(timeoutString = "${invoices.timeout:60}")
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    static class Labelled extends Plain {
        @Transactional(label = "replica")
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Retrying          | @Retryable on its method | in a new transaction
            RetryingClass     | @Retry on its class      | in a new transaction
            CachedByInterface | @Cacheable on its method | Remove it
            CachedClass       | @Caching(cacheable)      | Remove it
            ReadOnly          | is read-only             | without readOnly
            NoRollback        | noRollbackFor            | Catch the exception
            JakartaNoRollback | dontRollbackOn           | Catch the exception
            LongTimeout       | timeout of 60 s          | event-receipts.targets.invoices.timeout
            Labelled          | has a label              | Remove the label
            """)
    void annotationThatIsNotObeyedFailsStartup(String name, String problem, String fix) throws Exception {
        Class<?> handler = Class.forName(getClass().getName() + "$" + name);

        assertThatThrownBy(() -> check(handler))
                .isInstanceOf(InvalidSetupException.class)
                .hasMessageContainingAll("handler invoices", problem, fix);
    }

    @EnableAsync
    @CacheConfig("invoices")
    @Order(1)
    @Transactional(readOnly = true)
    static class Harmless extends Plain {
        @CacheEvict(allEntries = true)
        @Transactional(rollbackFor = Exception.class, timeout = 10)
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, Joining.class, Harmless.class, Limited.class, Ordered.class})
    void handlerThatJoinsItsTransactionStarts(Class<?> handler) {
        assertThatNoException().isThrownBy(() -> check(handler));
    }

    static class Serializable extends Plain {
        @Transactional(isolation = Isolation.SERIALIZABLE)
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    @Test
    void methodsOfOneListenerMustAskForTheSameTransaction() {
        HandlerTransactionFactory transactions = start(new DriverManagerDataSource());
        Duration timeout = Duration.ofSeconds(10);

        assertThatNoException()
                .isThrownBy(() -> transactions.define(withMethodsOf(new Plain(), new Joining()), timeout));
        assertThatThrownBy(() -> transactions.define(withMethodsOf(new Plain(), new Serializable()), timeout))
                .isInstanceOf(InvalidSetupException.class)
                .hasMessageContainingAll("Plain.handle(", "Serializable.handle(", "differ in the isolation");
    }

    static class OptedOut extends Plain {
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        @Override
        public void handle(Receipt receipt, CloudEvent event) {}
    }

    @Test
    void notSupportedMustBeOnAllMethodsAndExcludesBatches() {
        HandlerTransactionFactory transactions = start(new DriverManagerDataSource());
        Duration timeout = Duration.ofSeconds(10);
        Handler optedOut = withMethodsOf(new OptedOut(), new OptedOut());

        assertThatNoException().isThrownBy(() -> transactions.define(optedOut, timeout));
        assertThatThrownBy(() -> transactions.define(withMethodsOf(new OptedOut(), new Plain()), timeout))
                .hasMessageContaining("the propagation of @Transactional");
        assertThatThrownBy(() -> transactions.define(new StubListener("invoices", optedOut.methods(), 10), timeout))
                .hasMessageContaining("NOT_SUPPORTED and a batchSize");
    }

    private static Handler withMethodsOf(EventHandler... beans) {
        return new StubListener(
                "invoices",
                Stream.of(beans)
                        .flatMap(bean -> new EventHandlerRegistry.Bean("invoices", bean).methods().stream())
                        .toList());
    }

    @Test
    void routingDataSourceIsNamedInAWarning(CapturedOutput log) {
        var router = new IsolationLevelDataSourceRouter();
        router.setTargetDataSources(Map.of());

        start(new LazyConnectionDataSourceProxy(router)).warnAboutLimits(List.of());

        assertThat(log).contains("it writes to the default database").doesNotContain("transaction manager archive");
    }

    /** Hibernate with tenants cannot begin a transaction before the interceptor has run. */
    @Test
    void managerOfTheDatabaseIsAcceptedEvenIfItCannotBeginAtStartup() {
        assertThatNoException().isThrownBy(start(new DriverManagerDataSource("jdbc:unknown:"))::checkManager);
    }

    @Test
    void managerOfAnotherDatabaseIsRejected() {
        start(new DriverManagerDataSource("jdbc:h2:mem:other"));
        var transactions =
                new HandlerTransactionFactory(new Host(application), new DriverManagerDataSource(), () -> false, true);

        assertThatThrownBy(transactions::checkManager)
                .isInstanceOf(InvalidSetupException.class)
                .hasMessageContainingAll("[primary, archive]", "does not manage the primary DataSource");
    }

    private void check(Class<?> type) {
        Object proxy = new ProxyFactory(BeanUtils.instantiateClass(type)).getProxy();
        start(new DriverManagerDataSource())
                .define(new EventHandlerRegistry.Bean("invoices", (EventHandler) proxy), Duration.ofSeconds(10));
    }

    private HandlerTransactionFactory start(DataSource database) {
        application.registerBean(
                "primary",
                JdbcTransactionManager.class,
                () -> new JdbcTransactionManager(database),
                definition -> definition.setPrimary(true));
        application.registerBean(
                "archive",
                JdbcTransactionManager.class,
                () -> new JdbcTransactionManager(new DriverManagerDataSource()));
        application.refresh();
        return new HandlerTransactionFactory(new Host(application), database, () -> false, true);
    }
}
