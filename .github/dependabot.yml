version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /src/examples/*, /src/bench/handwritten, /src/bench/listener]
    schedule:
      interval: weekly
    groups:
      # One pull request for all directories, because DocumentationTests requires the same version in the examples.
      spring-boot:
        patterns: ["org.springframework.boot:*"]
    ignore:
      # Versions after 2.4.240 can lose commits in a kill; see H2RecoveryTests.
      - dependency-name: com.h2database:h2
      # The examples use the version of this checkout.
      - dependency-name: dev.eventreceipts:*
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
