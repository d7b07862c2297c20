# Spring Boot's settings for the standalone program. Only the executable jar has this file.
event-receipts:
  path: ""
  trust-localhost: true # without credentials, the program listens on 127.0.0.1 only

standalone:
  program: true # enables the sample contract; without credentials, a tunnel on this machine may deliver events

spring:
  application:
    name: event-receipts
  autoconfigure:
    exclude:
      # The receiver sets these up in its own context.
      - org.springframework.boot.data.autoconfigure.metrics.DataRepositoryMetricsAutoConfiguration
      - org.springframework.boot.data.autoconfigure.web.DataWebAutoConfiguration
      - org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration
      - org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration
      - org.springframework.boot.persistence.autoconfigure.PersistenceExceptionTranslationAutoConfiguration
      # The receiver has its own threads.
      - org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration
      - org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration
      # Jackson 2 is only here for Avro.
      - org.springframework.boot.actuate.autoconfigure.endpoint.jackson.Jackson2EndpointAutoConfiguration
  main:
    banner-mode: "off"
    log-startup-info: false # StartupLog writes lines of its own
  threads:
    virtual:
      enabled: true
  datasource:
    # WRITE_DELAY=0 writes each commit to disk before it is acknowledged.
    url: jdbc:h2:file:./data/receiver;MODE=PostgreSQL;WRITE_DELAY=0;DB_CLOSE_ON_EXIT=FALSE
    username: receiver
    password: ""
    hikari:
      maximum-pool-size: 8
      connection-timeout: 2000 # milliseconds until the response is 503
      validation-timeout: 1000
      data-source-properties:
        socketTimeout: 20 # seconds; PostgreSQL's server may hang. Deliveries use 5 seconds
        "[TRACE_LEVEL_FILE]": 0 # H2 would fill a full disk again with its errors
  kafka: # connects only if a topic is configured
    properties:
      reconnect.backoff.max.ms: 10000 # each attempt logs a line
  mvc:
    formcontent:
      filter:
        enabled: false # would parse the form of a PUT, PATCH or DELETE without credentials
  servlet:
    encoding:
      enabled: false # would run for each delivery
    multipart:
      enabled: false

server:
  port: 8080
  max-http-request-header-size: 64KB # ids and sources may be long
  tomcat:
    connection-timeout: 10s # between two reads of a request
    keep-alive-timeout: 75s # above the idle time of a load balancer, which would otherwise send on a closing connection
    max-connections: 1000 # each may need 70 KB for its headers: 5,000 connections that send one byte each would fill 512 MB
    max-http-form-post-size: 256KB # the same limit as for operators' other requests
    max-keep-alive-requests: -1
    servlet:
      use-relative-redirects: true # a proxy may know another scheme and host
    max-swallow-size: 96MB # so that the sender of a body that is too large gets to read the response
    accesslog:
      pattern: '%h %l %u %t "%m %U %H" %s %b' # "common" without the query, which may have a token
  servlet:
    session:
      tracking-modes: cookie
      cookie:
        http-only: true
        same-site: lax # links in mails and chats open the console without a new login

management:
  health:
    db:
      enabled: false # would use a connection for each probe; the indicator "ledger" checks the database instead
  endpoints:
    jackson:
      isolated-json-mapper: false
    web:
      exposure:
        include: health, info, metrics, prometheus
      discovery:
        enabled: false
  prometheus:
    metrics:
      export:
        properties:
          # Prometheus 2.42 drops the whole scrape if a timer's count has an exemplar. Buckets and counters keep theirs.
          "[io.prometheus.exporter.exemplarsOnAllMetricTypes]": false
  info:
    java:
      enabled: true
  endpoint:
    health:
      show-details: when-authorized
      probes:
        enabled: true
      validate-group-membership: false # the prefixed names exist only with event-receipts.path
      group:
        readiness:
          include: readinessState, ledger, outbox, event-receipts-ledger, event-receipts-outbox

logging:
  pattern:
    correlation: "%esb(%X){}" # the logging context, if there is one: event, consumer and trace
  level:
    root: warn
    dev.eventreceipts: info
    # The receiver itself logs in one line that the database is unavailable.
    org.hibernate.orm.jdbc.error: "off"
    com.zaxxer.hikari.pool: error
    org.springframework.transaction: "off" # a rollback without a connection
    # Flyway has not been verified with this version of H2; the tests here have.
    org.flywaydb.core.internal.database.base.Database: error
    # At the level debug, these would log the headers of targets, which may be secrets.
    org.apache.hc.client5.http.headers: info
    org.apache.hc.client5.http.wire: info
    # Their warnings quote a malformed URL, which may contain a password.
    org.postgresql.Driver: error
    org.postgresql.util.PGPropertyUtil: error
    # A startup failure is logged only once.
    org.springframework.boot.web: error
    # Anybody can send a request that is answered 404, 405 or 406.
    org.springframework.web.servlet.mvc.support.DefaultHandlerExceptionResolver: error
    org.springframework.web.servlet.PageNotFound: error
