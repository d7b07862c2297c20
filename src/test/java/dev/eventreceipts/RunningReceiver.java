package dev.eventreceipts;

import dev.eventreceipts.autoconfigure.ReceiverContext;
import dev.eventreceipts.standalone.EventReceiptsApplication;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlForm;
import org.htmlunit.html.HtmlPage;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** A receiver with settings of its own, on a random port. */
public final class RunningReceiver implements AutoCloseable {

    private final ConfigurableApplicationContext context;

    private RunningReceiver(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /**
     * Starts a receiver.
     *
     * @param database a JDBC URL of {@link OnH2.Database} or {@link PostgresServer}
     * @param settings further arguments, such as {@code --event-receipts.contracts=…}
     */
    public static RunningReceiver start(String database, String... settings) {
        return start(database, application -> {}, settings);
    }

    /** @param beans registers a team's own beans, such as listeners */
    public static RunningReceiver start(
            String database, ApplicationContextInitializer<GenericApplicationContext> beans, String... settings) {
        List<String> arguments = new ArrayList<>(List.of("--server.port=0", "--spring.datasource.url=" + database));
        if (database.startsWith("jdbc:postgresql:")) {
            arguments.add("--spring.datasource.username=postgres");
            arguments.add("--spring.datasource.password=postgres");
        }
        arguments.addAll(List.of(settings));
        return new RunningReceiver(new SpringApplicationBuilder(EventReceiptsApplication.class)
                .initializers(beans)
                .run(arguments.toArray(String[]::new)));
    }

    public EventReceipts receipts() {
        return context.getBean(EventReceipts.class);
    }

    public Receiver client() {
        return new Receiver(port());
    }

    /** The HTML of a page of the console, for the operator ada of {@code secured.yaml}. */
    public String consolePage(String path) throws IOException {
        try (WebClient browser = new WebClient()) {
            browser.getOptions().setJavaScriptEnabled(false);
            browser.getOptions().setCssEnabled(false);
            HtmlPage login = browser.getPage("http://localhost:" + port() + path);
            HtmlForm form = login.getForms().get(0);
            form.getInputByName("username").setValue("ada");
            form.getInputByName("password").setValue("ada-password");
            return form.getElementsByTagName("button")
                    .get(0)
                    .click()
                    .getWebResponse()
                    .getContentAsString();
        }
    }

    public int port() {
        return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    public <T> T bean(Class<T> type) {
        return context.getBean(ReceiverContext.class).context().getBean(type);
    }

    public <T> Collection<T> beans(Class<T> type) {
        return context.getBean(ReceiverContext.class)
                .context()
                .getBeansOfType(type)
                .values();
    }

    /** Cancels the scheduled tasks of the class with this simple name, so that they run only when a test calls them. */
    public void cancelTasksOf(String className) {
        findTasksOf(className).forEach(task -> task.cancel(false));
    }

    /** Runs the scheduled tasks of the class with this simple name now, so that a test need not wait for their turn. */
    public void runTasksOf(String className) {
        findTasksOf(className).forEach(task -> task.getTask().getRunnable().run());
    }

    private List<ScheduledTask> findTasksOf(String className) {
        List<ScheduledTask> tasks = bean(ScheduledTaskHolder.class).getScheduledTasks().stream()
                .filter(task -> task.toString().contains(className))
                .toList();
        if (tasks.isEmpty()) {
            throw new IllegalArgumentException("No class named " + className + " has a scheduled task.");
        }
        return tasks;
    }

    @Override
    public void close() {
        context.close();
    }
}
