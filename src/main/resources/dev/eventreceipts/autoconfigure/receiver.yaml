# Spring Boot's settings for the receiver's own application context. They do not apply to the host, nor the host's here.
spring:
  application:
    version: "@project.version@"
  web:
    # The pages are in English. In the browser's locale, they would get other digits, and in Turkish other CSS classes.
    locale: en_US
    locale-resolver: fixed
    resources:
      add-mappings: false # static resources belong to the host
  jackson:
    find-and-add-modules: false
    default-property-inclusion: non_null # a member without a value is omitted
    deserialization:
      fail-on-unknown-properties: true # otherwise a misspelt filter would be ignored, and everything replayed
