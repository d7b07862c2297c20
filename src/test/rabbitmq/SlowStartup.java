package com.acme;

import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.boot.CommandLineRunner;
import org.springframework.stereotype.Component;

/** Is added to the example, and keeps it from becoming ready until faults.py deletes a file. */
@Component
class SlowStartup implements CommandLineRunner {

    @Override
    public void run(String... arguments) throws InterruptedException {
        while (Files.exists(Path.of("hold-startup"))) {
            Thread.sleep(100);
        }
    }
}
