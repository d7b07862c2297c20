# A receiver with PostgreSQL on http://localhost:8080, for evaluation on your own machine. From the root of the checkout:
#
#     docker compose -f src/deploy/compose.yaml up --wait
name: event-receipts

services:
  receiver:
    image: event-receipts:1.0.0
    build:
      context: ../..
      dockerfile: src/deploy/Dockerfile
      args: [BUILD_IMAGE, RUNTIME_IMAGE]
    environment:
      SPRING_DATASOURCE_URL: jdbc:postgresql://database/receipts
      SPRING_DATASOURCE_USERNAME: receipts
      SPRING_DATASOURCE_PASSWORD: only-for-trials
    network_mode: service:port
    depends_on:
      database: { condition: service_healthy }
    read_only: true
    tmpfs: ["/tmp:exec,mode=1777"]
    cap_drop: [ALL]
    security_opt: [no-new-privileges]
    mem_limit: 1g
    stop_grace_period: 60s
    healthcheck:
      # The image has no curl.
      test: >-
        bash -c 'exec 3<>/dev/tcp/127.0.0.1/8080
        && printf "GET /actuator/health/readiness HTTP/1.0\r\nHost:localhost\r\n\r\n" >&3
        && grep -q "^HTTP/1.1 200" <&3'
      interval: 3s
      start_period: 2m

  # Without credentials, the receiver listens on 127.0.0.1 only, which a published port does not reach. This container
  # shares the receiver's network and forwards the port. Anyone who can reach it has full access, so keep 127.0.0.1.
  port:
    image: ${SOCAT_IMAGE:-alpine/socat:1.8.0.3}
    command: ["TCP-LISTEN:8081,fork,reuseaddr", "TCP:127.0.0.1:8080"]
    ports: ["127.0.0.1:${PORT:-8080}:8081"]
    user: "10001"
    read_only: true
    cap_drop: [ALL]

  database:
    image: ${POSTGRES_IMAGE:-postgres:18}
    environment:
      POSTGRES_DB: receipts
      POSTGRES_USER: receipts
      POSTGRES_PASSWORD: only-for-trials
    volumes: ["database:/var/lib/postgresql"]
    healthcheck:
      # Asks over TCP: while the image creates the database, a temporary server answers on the socket.
      test: [CMD, pg_isready, --host=127.0.0.1, --username=receipts]
      interval: 2s
      start_period: 1m

volumes:
  database:
