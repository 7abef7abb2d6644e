# Two services take turns on one volume. The new one stands by until the old one has stopped.
x-telemetry: &telemetry
  image: registry.example.org/telemetry:${VERSION:-latest}
  environment:
    GOBRIDGE_MQTT_STORE_PATH: /data
  volumes:
    - store:/data
  healthcheck:
    test: [CMD, curl, -fs, "http://localhost:8080/actuator/health/readiness"]
    interval: 2s
    start_period: 60s
  stop_grace_period: 80s
  restart: unless-stopped

services:
  blue:
    <<: *telemetry
    profiles: [blue]
  green:
    <<: *telemetry
    profiles: [green]

volumes:
  store:
