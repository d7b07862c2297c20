spring:
  jackson.property-naming-strategy: SNAKE_CASE
  jpa.hibernate.ddl-auto: validate
