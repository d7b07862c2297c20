package dev.eventreceipts.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.therapi.runtimejavadoc.RuntimeJavadoc;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.fixtures.Project;
import java.io.IOException;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.json.JsonMapper;

/**
 * Generates the list of settings from their records. A default comes from {@code @DefaultValue}, or else from a last
 * sentence "The default is …" in the component's Javadoc.
 */
class SettingsReferenceTests {

    private static final String INTRODUCTION = """
            # Settings

            These are ordinary [Spring Boot settings](https://docs.spring.io/spring-boot/reference/features/external-config.html). The standalone
            program reads them from `application.yaml` in its working directory. In an environment variable, leave out the hyphens, as in
            `EVENTRECEIPTS_MAXEVENTSIZE`. A `<name>` that contains a dot needs brackets, as in `"[orders.v1]"`.

            If a key is unknown or a value is invalid, startup fails with a message that names the key.
            """;

    private static final String DEFAULT = ". The default is ";

    record Setting(String key, String defaultValue, String meaning) {}

    @Test
    void manualListsEverySettingWithItsDefault() throws IOException {
        List<Setting> settings = JsonMapper.shared()
                .readTree(Project.file("target/classes/META-INF/spring-configuration-metadata.json"))
                .path("groups")
                .valueStream()
                .filter(group -> !group.has("sourceMethod"))
                .flatMap(group -> describe(
                        ClassUtils.resolveClassName(group.path("type").asString(), null),
                        group.path("name").asString() + "."))
                .sorted(Comparator.comparing(Setting::key))
                .toList();

        var page = new ReferencePage(this, "the Javadoc of the settings' records", INTRODUCTION);
        addTable(page, settings);
        page.paragraph("## Provider definitions");
        page.paragraph(
                "These keys stand below a producer's `webhook`. [Define another provider](../providers.md#define-another-provider) has an example.");
        addTable(page, describe(ProviderDefinition.class, "").toList());
        page.assertIsCommittedAs("settings.md");
    }

    private static void addTable(ReferencePage page, List<Setting> settings) {
        page.table("Key", "Default", "Meaning");
        for (Setting setting : settings) {
            assertThat(setting.meaning)
                    .as("the Javadoc of %s", setting.key)
                    .isNotEmpty()
                    .doesNotContainIgnoringCase("default");
            page.row("`" + setting.key + "`", setting.defaultValue, ReferencePage.sentence(setting.meaning));
        }
    }

    private static Stream<Setting> describe(Class<?> type, String prefix) {
        List<Setting> settings = new ArrayList<>();
        Parameter[] parameters = BeanUtils.getResolvableConstructor(type).getParameters();
        RecordComponent[] components = type.getRecordComponents();
        for (int i = 0; i < components.length; i++) {
            Name renamed = parameters[i].getAnnotation(Name.class);
            String name = renamed == null ? components[i].getName() : renamed.value();
            String key = prefix + DataObjectPropertyName.toDashedForm(name);
            Class<?> valueType = components[i].getType();
            if (valueType == Map.class) {
                key += ".<name>";
                valueType =
                        ResolvableType.forType(components[i].getGenericType()).resolveGeneric(1);
            }
            Setting setting = toSetting(key, parameters[i], readJavadoc(components[i]));
            if (valueType.isRecord() && !key.endsWith("webhook") && !key.equals("other-signature")) {
                describe(valueType, key + ".").forEach(settings::add);
            } else if (!key.endsWith("<name>.name") || !setting.defaultValue.equals("none")) {
                // An entry of a map gets its name from its key, unless it documents that as a mere default.
                settings.add(setting);
            }
        }
        return settings.stream();
    }

    private static Setting toSetting(String key, Parameter parameter, String javadoc) {
        int sentence = javadoc.indexOf(DEFAULT);
        if (sentence >= 0) {
            return new Setting(key, javadoc.substring(sentence + DEFAULT.length()), javadoc.substring(0, sentence));
        }
        DefaultValue declared = parameter.getAnnotation(DefaultValue.class);
        if (declared != null && !String.join("", declared.value()).isEmpty()) {
            return new Setting(key, ReferencePage.code(List.of(declared.value())), javadoc);
        }
        return new Setting(key, parameter.getType() == boolean.class ? "`false`" : "none", javadoc);
    }

    private static String readJavadoc(RecordComponent component) {
        return RuntimeJavadoc.getJavadoc(component.getDeclaringRecord()).getRecordComponents().stream()
                .filter(javadoc -> javadoc.getName().equals(component.getName()))
                .map(javadoc -> ReferencePage.markdown(javadoc.getComment()))
                .findFirst()
                .orElse("");
    }
}
