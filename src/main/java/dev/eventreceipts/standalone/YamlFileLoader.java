package dev.eventreceipts.standalone;

import java.io.IOException;
import java.util.List;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.Resource;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/** Names the file that is not valid YAML. Spring Boot prefers this loader to its own, which reports no file. */
class YamlFileLoader extends YamlPropertySourceLoader {

    @Override
    public List<PropertySource<?>> load(String name, Resource resource) throws IOException {
        try {
            return super.load(name, resource);
        } catch (MarkedYAMLException e) {
            Mark mark = e.getProblemMark();
            String place = resource + " - " + (mark.getLine() + 1) + ":" + (mark.getColumn() + 1);
            throw new FailureAnalyzedException(
                    "%s: not valid YAML: %s%n%n%s".formatted(place, e.getProblem(), mark.get_snippet()),
                    "Indent with spaces only, and all keys of one level equally.");
        }
    }
}
