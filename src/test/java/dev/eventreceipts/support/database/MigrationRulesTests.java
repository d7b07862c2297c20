package dev.eventreceipts.support.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.fixtures.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** New migrations neither block deliveries nor break the previous version. The rules are in MAINTAINING.md. */
class MigrationRulesTests {

    private static final Path MIGRATIONS = Project.file("src/main/resources/dev/eventreceipts/support/database");
    /** These create the tables, so nothing uses the tables yet. */
    private static final int INITIAL_MIGRATIONS = 2;

    private static final List<String> SMALL_TABLES = List.of("event_receipts_retention", "event_receipts_revision");

    private static final Pattern TABLE = Pattern.compile("(?:table|index .*?on|into|update|from) (\\w+)");
    private static final Pattern CONCURRENTLY = Pattern.compile(
            "create (unique )?index concurrently if not exists .*|drop index concurrently if exists .*");
    private static final Pattern HARMLESS_CHANGE = Pattern.compile(String.join(
            "|",
            "add column (?!.*\\b(not null|unique|primary key|references|check|\\w*serial|generated|default)\\b).*",
            "add column \\w+ [\\w ()]+ default ('[^']*'|\\w+)( not null)?",
            "add constraint .* not valid",
            "alter column \\w+ (drop not null|set default .*)",
            "drop constraint .*"));

    @Test
    void newMigrationsFollowTheRules() throws IOException {
        try (Stream<Path> files = Files.walk(MIGRATIONS)) {
            assertThat(files.filter(MigrationRulesTests::isNewOnPostgres))
                    .allSatisfy(file ->
                            assertThat(findViolations(Files.readString(file))).isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create index i on old (a)",
                "create index concurrently i on old (a)",
                "alter table old add column a int; create index concurrently if not exists i on old (a)",
                "alter table old add column a int not null",
                "alter table old add column a uuid default gen_random_uuid()",
                "alter table old add column a int, drop column b",
                "alter table old add constraint c check (a > 0)",
                "alter table old alter column a type bigint",
                "alter table old rename column a to b",
                "create table fresh (a int); insert into fresh select a from old",
                "update old set a = 1",
                "drop table old"
            })
    void migrationThatBlocksOrBreaksIsFound(String sql) {
        assertThat(findViolations(sql)).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create table fresh (a int not null); create index i on fresh (a); insert into fresh values (1)",
                "create index concurrently if not exists i on old (a)",
                "alter table old add column a numeric(9, 2), add column b boolean default false not null",
                "alter table old drop column a; -- unused since 1.1.0"
            })
    void migrationThatOnlyAddsIsAllowed(String sql) {
        assertThat(findViolations(sql)).isEmpty();
    }

    private static boolean isNewOnPostgres(Path file) {
        Matcher version = Pattern.compile("V(\\d+)_").matcher(file.getFileName().toString());
        return version.lookingAt()
                && Integer.parseInt(version.group(1)) > INITIAL_MIGRATIONS
                && !file.getParent().endsWith("h2");
    }

    private static List<String> findViolations(String sql) {
        String text = sql.replaceAll("--.*", "").replaceAll("\\s+", " ").toLowerCase(Locale.ROOT);
        List<String> statements = Stream.of(text.split(";"))
                .map(String::strip)
                .filter(statement -> !statement.isEmpty())
                .toList();
        if (statements.stream().allMatch(CONCURRENTLY.asMatchPredicate())) {
            return List.of();
        }
        boolean mayDrop = sql.contains("-- unused since ");
        return statements.stream()
                .filter(statement -> statement.contains(" concurrently ")
                        || !(usesOnlyNewOrSmallTables(statement, text) || isHarmless(statement, mayDrop)))
                .toList();
    }

    private static boolean usesOnlyNewOrSmallTables(String statement, String migration) {
        List<String> tables =
                TABLE.matcher(statement).results().map(name -> name.group(1)).toList();
        boolean changesNoColumn = statement.matches("(insert|update|delete|create index) .*");
        return !tables.isEmpty()
                && tables.stream()
                        .allMatch(name -> migration.contains("create table " + name + " ")
                                || (changesNoColumn && SMALL_TABLES.contains(name)));
    }

    private static boolean isHarmless(String statement, boolean mayDrop) {
        if (!statement.startsWith("alter table ")) {
            return statement.matches("create sequence .*|comment on .*")
                    || (mayDrop && statement.startsWith("drop table "));
        }
        String changes = statement.replaceFirst("alter table \\w+ ", "");
        return Stream.of(changes.split(", (?=(add|alter|drop|rename) )"))
                .allMatch(change ->
                        HARMLESS_CHANGE.matcher(change).matches() || (mayDrop && change.startsWith("drop column ")));
    }
}
