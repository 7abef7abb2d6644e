name: Something is wrong
description: A message was lost, a session is stuck, a page is false
body:
  - type: textarea
    id: what
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: how
    attributes:
      label: How can we see it?
      description: Best of all a test with @EmbeddedMqttBroker. Otherwise the route, the properties without secrets, and what is published.
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions
      placeholder: GoBridge MQTT 0.1.0, Spring Boot 4.2.1, Java 25, Mosquitto 2.0.11
    validations:
      required: true
  - type: textarea
    id: session
    attributes:
      label: Log and session
      description: The lines of io.gobridge.mqtt, and the answer of /actuator/mqtt. Neither has payloads or passwords; topics and client identifiers are in them.
      render: text
