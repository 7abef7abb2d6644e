# Two services take turns on one volume. The new one stands by until the old one has stopped.
x-telemetry: &telemetry
  image: registry.example.org/telemetry:${VERSION:-latest}
  environment:
    GOBRIDGE_MQTT_STORE_PATH: /data
  volumes:
    - store:/data
  group_add: ["1000"]
  depends_on:
    permissions:
      condition: service_completed_successfully
  healthcheck:
    test: [CMD, curl, -fs, "http://localhost:8080/actuator/health/readiness"]
    interval: 2s
    start_period: 60s
  stop_grace_period: 80s
  restart: unless-stopped

services:
  # A new volume belongs to root. This lets the group 1000 write to it, whichever user the image runs as.
  permissions:
    image: busybox:1.37
    command: [sh, -c, "chgrp 1000 /data && chmod g+rwxs /data"]
    volumes:
      - store:/data
  blue:
    <<: *telemetry
    profiles: [blue]
  green:
    <<: *telemetry
    profiles: [green]

volumes:
  store:
