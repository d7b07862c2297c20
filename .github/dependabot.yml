version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: monthly
    ignore:
      # Versions after 2.4.240 can lose commits in a kill; see H2RecoveryTests.
      - dependency-name: com.h2database:h2
      # Versions after 2.42.0 do not run on Java 17.
      - dependency-name: com.google.errorprone:*
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
