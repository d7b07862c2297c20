import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.CloudEvents;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Properties;

/** Runs Debezium's engine, and posts each change of a local PostgreSQL. Arguments: the database's port, URL, token. */
class DebeziumSender {

    private static final int MAX_ATTEMPTS = 5;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public static void main(String[] args) {
        Properties settings = new Properties();
        settings.put("name", "shop");
        settings.put("topic.prefix", "shop");
        settings.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        settings.put("plugin.name", "pgoutput");
        settings.put("offset.storage", "org.apache.kafka.connect.storage.MemoryOffsetBackingStore");
        settings.put("database.hostname", "127.0.0.1");
        settings.put("database.port", args[0]);
        settings.put("database.user", "postgres");
        settings.put("database.dbname", "postgres");
        DebeziumEngine.create(CloudEvents.class)
                .using(settings)
                .notifying(change -> {
                    if (change.value() != null) { // a tombstone has no value
                        post(URI.create(args[1]), args[2], change.value());
                    }
                })
                .build()
                .run();
    }

    private static void post(URI url, String token, String event) {
        HttpRequest request = HttpRequest.newBuilder(url)
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/cloudevents+json")
                .POST(HttpRequest.BodyPublishers.ofString(event))
                .build();
        for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
            try {
                HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() == 200) {
                    return;
                }
                System.err.println(response.body());
            } catch (IOException e) {
                System.err.println(e);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
        throw new IllegalStateException("The receiver has not accepted " + event);
    }
}
