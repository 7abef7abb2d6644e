# Alerts for Prometheus, at least one for each runbook. Include the file under `rule_files`.
#
# A `job` is one service. Every alert keeps `job` and `session`, and all but MqttNoLeader and MqttServiceGone the labels of the instance.
# One cause raises one critical alert, and another only for a loss. Severities: `critical` where messages are lost or
# nothing is handled, `warning` where somebody has to look within the day. Counters are compared over windows that are longer
# than the longest delay between two attempts to connect. Each `runbook_url` is a path in the repository: prefix it with the address
# of your copy.
#
# With a provider, the session `@application` has the problems that belong to no session. A cause that all sessions share, such as
# their database, raises its alert for each of them: with many sessions, let Alertmanager group by `alertname` and `job`.
#
# `increase` misses what a process has counted before its first scrape, such as a session that was lost during a deployment.
# So a counter counts in full while its series is new, or its process is younger than the window:
#
#   counter > 0 unless (<the series existed before the window> unless <the process is young>) or increase(counter[window])
#
# A Prometheus that is new, or was away for over an hour, therefore alerts once for earlier counts.
groups:
  - name: gobridge-mqtt
    rules:
      - alert: MqttBrokerAway
        expr: |
          sum without (outcome, reason_code) (
            gobridge_mqtt_session_connects_total{outcome=~"unreachable|timeout|protocol"} > 0 unless (
              last_over_time(gobridge_mqtt_session_connects_total{outcome=~"unreachable|timeout|protocol"}[1h] offset 10m)
              unless on (job, instance) time() - process_start_time_seconds < 600
            )
            or increase(gobridge_mqtt_session_connects_total{outcome=~"unreachable|timeout|protocol"}[10m])
          ) > 0
          and ignoring (state) gobridge_mqtt_session_state{state=~"connecting|reconnecting"} == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Session {{ $labels.session }} of {{ $labels.instance }} cannot reach its broker"
          runbook_url: docs/operations/runbooks.md#broker-away

      - alert: MqttCredentialsRefused
        expr: |
          sum without (outcome, reason_code) (
            gobridge_mqtt_session_connects_total{outcome=~"refused|credentials", reason_code!="0x97"} > 0 unless (
              last_over_time(gobridge_mqtt_session_connects_total{outcome=~"refused|credentials", reason_code!="0x97"}[1h] offset 10m)
              unless on (job, instance) time() - process_start_time_seconds < 600
            )
            or increase(gobridge_mqtt_session_connects_total{outcome=~"refused|credentials", reason_code!="0x97"}[10m])
          ) > 0
          and ignoring (state) gobridge_mqtt_session_state{state=~"connecting|reconnecting"} == 1
        labels:
          severity: critical
        annotations:
          summary: "The broker refuses session {{ $labels.session }} of {{ $labels.instance }}"
          runbook_url: docs/operations/runbooks.md#refused-credentials

      - alert: MqttTlsFails
        expr: |
          sum without (outcome, reason_code) (
            gobridge_mqtt_session_connects_total{outcome="tls"} > 0 unless (
              last_over_time(gobridge_mqtt_session_connects_total{outcome="tls"}[1h] offset 10m)
              unless on (job, instance) time() - process_start_time_seconds < 600
            )
            or increase(gobridge_mqtt_session_connects_total{outcome="tls"}[10m])
          ) > 0
          and ignoring (state) gobridge_mqtt_session_state{state=~"connecting|reconnecting"} == 1
        labels:
          severity: critical
        annotations:
          summary: "The TLS handshake of session {{ $labels.session }} of {{ $labels.instance }} fails"
          runbook_url: docs/operations/runbooks.md#tls

      # One takeover is a restart that was faster than the broker. Mosquitto closes without saying why: there it shows as
      # connections that do not last, those left out that the application asked for.
      - alert: MqttSessionTakenOver
        expr: |
          (
            gobridge_mqtt_session_takeovers_total > 0 unless (
              last_over_time(gobridge_mqtt_session_takeovers_total[1h] offset 10m)
              unless on (job, instance) time() - process_start_time_seconds < 600
            )
            or increase(gobridge_mqtt_session_takeovers_total[10m])
          ) > 1.5
          or
          sum without (outcome, reason_code) (
            gobridge_mqtt_session_connects_total{outcome="success"} > 0 unless (
              last_over_time(gobridge_mqtt_session_connects_total{outcome="success"}[1h] offset 10m)
              unless on (job, instance) time() - process_start_time_seconds < 600
            )
            or increase(gobridge_mqtt_session_connects_total{outcome="success"}[10m])
          ) - (
            gobridge_mqtt_session_recoveries_total > 0 unless (
              last_over_time(gobridge_mqtt_session_recoveries_total[1h] offset 10m)
              unless on (job, instance) time() - process_start_time_seconds < 600
            )
            or increase(gobridge_mqtt_session_recoveries_total[10m])
          ) > 4.5
        labels:
          severity: critical
        annotations:
          summary: "Another client seems to use the client identifier of session {{ $labels.session }} of {{ $labels.instance }}, or the network keeps cutting its connection"
          runbook_url: docs/operations/runbooks.md#takeover

      - alert: MqttQuotaExceeded
        expr: |
          sum without (outcome, reason_code) (
            gobridge_mqtt_session_connects_total{outcome="refused", reason_code="0x97"} > 0 unless (
              last_over_time(gobridge_mqtt_session_connects_total{outcome="refused", reason_code="0x97"}[1h] offset 10m)
              unless on (job, instance) time() - process_start_time_seconds < 600
            )
            or increase(gobridge_mqtt_session_connects_total{outcome="refused", reason_code="0x97"}[10m])
          ) > 0
          and ignoring (state) gobridge_mqtt_session_state{state=~"connecting|reconnecting"} == 1
        labels:
          severity: critical
        annotations:
          summary: "A quota of the broker keeps session {{ $labels.session }} of {{ $labels.instance }} out"
          runbook_url: docs/operations/runbooks.md#quota

      - alert: MqttPublishRefused
        expr: |
          sum without (outcome) (
            gobridge_mqtt_publish_results_total{outcome=~"refused|limit"} > 0 unless (
              last_over_time(gobridge_mqtt_publish_results_total{outcome=~"refused|limit"}[1h] offset 15m)
              unless on (job, instance) time() - process_start_time_seconds < 900
            )
            or increase(gobridge_mqtt_publish_results_total{outcome=~"refused|limit"}[15m])
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: "The broker refuses messages of session {{ $labels.session }} of {{ $labels.instance }}"
          runbook_url: docs/operations/runbooks.md#quota

      - alert: MqttPublishFailed
        expr: |
          (
            gobridge_mqtt_losses_total{kind="publish-failed"} > 0 unless (
              last_over_time(gobridge_mqtt_losses_total{kind="publish-failed"}[1h] offset 15m)
              unless on (job, instance) time() - process_start_time_seconds < 900
            )
            or increase(gobridge_mqtt_losses_total{kind="publish-failed"}[15m])
          ) > 0
        labels:
          severity: critical
        annotations:
          summary: "Publishes of session {{ $labels.session }} of {{ $labels.instance }} fail, and are lost unless the application repeats them"
          runbook_url: docs/operations/runbooks.md#publish-failed

      # Needs session.broker-type=mosquitto.
      - alert: MqttBrokerDropped
        expr: |
          (
            gobridge_mqtt_losses_total{kind="broker-dropped"} > 0 unless (
              last_over_time(gobridge_mqtt_losses_total{kind="broker-dropped"}[1h] offset 15m)
              unless on (job, instance) time() - process_start_time_seconds < 900
            )
            or increase(gobridge_mqtt_losses_total{kind="broker-dropped"}[15m])
          ) > 0
        labels:
          severity: critical
        annotations:
          summary: "The broker has dropped messages for session {{ $labels.session }} of {{ $labels.instance }}: its queue was full, or they had expired"
          runbook_url: docs/operations/runbooks.md#broker-dropped

      # Every kind of loss that has no alert of its own.
      - alert: MqttMessagesDropped
        expr: |
          (
            gobridge_mqtt_losses_total{kind!~"session-lost|broker-dropped|publish-failed|inbox-.*|poison|orphan|pause-.*|lease-went-back|failover"} > 0 unless (
              last_over_time(gobridge_mqtt_losses_total{kind!~"session-lost|broker-dropped|publish-failed|inbox-.*|poison|orphan|pause-.*|lease-went-back|failover"}[1h] offset 15m)
              unless on (job, instance) time() - process_start_time_seconds < 900
            )
            or increase(gobridge_mqtt_losses_total{kind!~"session-lost|broker-dropped|publish-failed|inbox-.*|poison|orphan|pause-.*|lease-went-back|failover"}[15m])
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: "Session {{ $labels.session }} of {{ $labels.instance }} drops messages: {{ $labels.kind }}"
          runbook_url: docs/operations/runbooks.md#messages-dropped

      - alert: MqttPauseEnded
        expr: |
          (
            gobridge_mqtt_losses_total{kind=~"pause-.*"} > 0 unless (
              last_over_time(gobridge_mqtt_losses_total{kind=~"pause-.*"}[1h] offset 1h)
              unless on (job, instance) time() - process_start_time_seconds < 3600
            )
            or increase(gobridge_mqtt_losses_total{kind=~"pause-.*"}[1h])
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: "An operator's pause no longer holds in session {{ $labels.session }} of {{ $labels.instance }}: {{ $labels.kind }}"
          runbook_url: docs/operations/runbooks.md#pause-ended

      - alert: MqttSubscriptionsMissing
        expr: gobridge_mqtt_session_degradations{reason="subscriptions"} > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The broker does not grant all subscriptions of session {{ $labels.session }} of {{ $labels.instance }}"
          runbook_url: docs/operations/runbooks.md#refused-credentials

      - alert: MqttMessagesNotHandled
        expr: |
          gobridge_mqtt_session_degradations{
            reason=~"stuck-handler|abandoned-call|window-full|recovery-pending|messages-wait|redelivery-repeats"
          } > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Session {{ $labels.session }} of {{ $labels.instance }} does not handle all messages: {{ $labels.reason }}"
          runbook_url: docs/operations/runbooks.md#stuck-handler

      - alert: MqttRouteLag
        expr: gobridge_mqtt_session_degradations{reason="route-lag"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A route of session {{ $labels.session }} of {{ $labels.instance }} has a message that is older than its max-lag"
          runbook_url: docs/operations/runbooks.md#route-lag

      - alert: MqttRouteOutage
        expr: gobridge_mqtt_session_degradations{reason="outage"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A route of session {{ $labels.session }} of {{ $labels.instance }} waits for a dependency, or because most of its keys fail"
          runbook_url: docs/operations/runbooks.md#outage

      # Keys are held for each retry, so only those count that cause a backlog. An outage has its own alert.
      - alert: MqttKeysHeld
        expr: |
          gobridge_mqtt_route_held_keys > 0 and gobridge_mqtt_route_oldest_age_seconds > 60
            unless on (job, instance, session) gobridge_mqtt_session_degradations{reason="outage"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Route {{ $labels.route }} of {{ $labels.instance }} holds back the messages of {{ $value }} failing keys"
          runbook_url: docs/operations/runbooks.md#held-keys

      - alert: MqttHoldLimit
        expr: gobridge_mqtt_session_degradations{reason="hold-limit"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A route of session {{ $labels.session }} of {{ $labels.instance }} holds too many messages, so all of its keys wait"
          runbook_url: docs/operations/runbooks.md#held-keys

      # A queue of 1,000 overflows within seconds, so one sample is enough. MqttInboxBlocked predicts the same loss.
      - alert: MqttBrokerQueueing
        expr: |
          max_over_time(gobridge_mqtt_session_degradations{reason="broker-queueing"}[5m]) > 0
          unless on (job, instance, session) (
            max_over_time(gobridge_mqtt_session_degradations{reason="inbox-blocked"}[6m]) > 0
            unless on (job, instance, session) max_over_time(gobridge_mqtt_session_degradations{reason="lease-lapsed"}[6m]) > 0
          )
        labels:
          severity: critical
        annotations:
          summary: "Messages queue for session {{ $labels.session }} of {{ $labels.instance }} behind a route or its inbox, and the broker may drop later ones"
          runbook_url: docs/operations/runbooks.md#broker-queueing

      # Messages that cannot reach the inbox do not count here: MqttInboxBlocked or MqttNoLeader fires for them, and sooner.
      - alert: MqttInboxBacklog
        expr: gobridge_mqtt_inbox_oldest_age_seconds > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A message for route {{ $labels.route }} of {{ $labels.instance }} has waited {{ $value | humanizeDuration }} in the inbox"
          runbook_url: docs/operations/runbooks.md#inbox-full

      - alert: MqttInboxNearlyFull
        expr: gobridge_mqtt_session_degradations{reason="inbox-filling"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The inbox of session {{ $labels.session }} of {{ $labels.instance }} is at least 80 % full"
          runbook_url: docs/operations/runbooks.md#inbox-full

      # A full inbox takes messages again whenever a route makes a little room, so one sample is enough.
      # A database that is away has the alerts of the lease.
      - alert: MqttInboxBlocked
        expr: |
          max_over_time(gobridge_mqtt_session_degradations{reason="inbox-blocked"}[5m]) > 0
            unless on (job, instance, session) max_over_time(gobridge_mqtt_session_degradations{reason="lease-lapsed"}[6m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "The inbox of session {{ $labels.session }} of {{ $labels.instance }} is full, or its disk or database hangs or fails, and the broker may drop messages"
          runbook_url: docs/operations/runbooks.md#inbox-full

      # The counter, since the session may be degraded for less than one scrape interval.
      - alert: MqttInboxDropping
        expr: |
          (
            gobridge_mqtt_router_shed_messages_total{reason=~"inbox-full|inbox-queue-full"} > 0 unless (
              last_over_time(gobridge_mqtt_router_shed_messages_total{reason=~"inbox-full|inbox-queue-full"}[1h] offset 15m)
              unless on (job, instance) time() - process_start_time_seconds < 900
            )
            or increase(gobridge_mqtt_router_shed_messages_total{reason=~"inbox-full|inbox-queue-full"}[15m])
          ) > 0
        labels:
          severity: critical
        annotations:
          summary: "Session {{ $labels.session }} of {{ $labels.instance }} drops QoS 0 messages that its inbox cannot take ({{ $labels.reason }})"
          runbook_url: docs/operations/runbooks.md#inbox-dropping

      - alert: MqttInboxDamaged
        expr: gobridge_mqtt_session_degradations{reason="inbox-damaged"} > 0
        labels:
          severity: critical
        annotations:
          summary: "The inbox of session {{ $labels.session }} of {{ $labels.instance }} is damaged, and messages may be lost"
          runbook_url: docs/operations/runbooks.md#inbox-damaged

      - alert: MqttInboxStranded
        expr: gobridge_mqtt_session_degradations{reason="inbox-stranded"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "An inbox holds messages for session {{ $labels.session }} of {{ $labels.instance }} that no route reads"
          runbook_url: docs/operations/runbooks.md#inbox-stranded

      - alert: MqttInboxExpired
        expr: |
          (
            gobridge_mqtt_inbox_expired_messages_total > 0 unless (
              last_over_time(gobridge_mqtt_inbox_expired_messages_total[1h] offset 15m)
              unless on (job, instance) time() - process_start_time_seconds < 900
            )
            or increase(gobridge_mqtt_inbox_expired_messages_total[15m])
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: "Messages for route {{ $labels.route }} of {{ $labels.instance }} expire in the inbox"
          runbook_url: docs/operations/runbooks.md#inbox-full

      - alert: MqttDeadLettersGrowing
        expr: |
          sum without (outcome) (
            gobridge_mqtt_dead_letters_total{outcome!="failed"} > 0 unless (
              last_over_time(gobridge_mqtt_dead_letters_total{outcome!="failed"}[1h] offset 15m)
              unless on (job, instance) time() - process_start_time_seconds < 900
            )
            or increase(gobridge_mqtt_dead_letters_total{outcome!="failed"}[15m])
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: "Messages of route {{ $labels.route }} of {{ $labels.instance }} become dead letters"
          runbook_url: docs/operations/runbooks.md#dead-letters-growing

      - alert: MqttOutboxBacklog
        expr: gobridge_mqtt_outbox_oldest_age_seconds > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A durable message of session {{ $labels.session }} of {{ $labels.instance }} has waited {{ $value | humanizeDuration }}"
          runbook_url: docs/operations/runbooks.md#outbox-backlog

      - alert: MqttPublishStalled
        expr: gobridge_mqtt_session_degradations{reason="publish-stalled"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The broker delays durable messages of session {{ $labels.session }} of {{ $labels.instance }}"
          runbook_url: docs/operations/runbooks.md#outbox-backlog

      - alert: MqttStoreNearlyFull
        expr: gobridge_mqtt_dead_letters_stored_messages / gobridge_mqtt_dead_letters_capacity_messages > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The dead-letter store of {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          runbook_url: docs/operations/runbooks.md#store-full

      - alert: MqttStoreFull
        expr: gobridge_mqtt_session_degradations{reason=~"dead-letters|outbox"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Session {{ $labels.session }} of {{ $labels.instance }} is degraded: {{ $labels.reason }}"
          runbook_url: docs/operations/runbooks.md#store-full

      - alert: MqttStoreFails
        expr: |
          (sum without (store) (
            gobridge_mqtt_store_failures_total{store="ledger"} > 0 unless (
              last_over_time(gobridge_mqtt_store_failures_total{store="ledger"}[1h] offset 10m)
              unless on (job, instance) time() - process_start_time_seconds < 600
            )
            or increase(gobridge_mqtt_store_failures_total{store="ledger"}[10m])
          ) > 0
          or
          sum without (outcome, reason_code) (
            gobridge_mqtt_session_connects_total{outcome="store"} > 0 unless (
              last_over_time(gobridge_mqtt_session_connects_total{outcome="store"}[1h] offset 10m)
              unless on (job, instance) time() - process_start_time_seconds < 600
            )
            or increase(gobridge_mqtt_session_connects_total{outcome="store"}[10m])
          ) > 0)
          unless on (job, instance, session) max_over_time(gobridge_mqtt_session_degradations{reason="lease-lapsed"}[11m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "The ledger of session {{ $labels.session }} of {{ $labels.instance }} cannot be read or written"
          runbook_url: docs/operations/runbooks.md#store-damaged

      # An application whose store is damaged does not start, and has no meters then.
      - alert: MqttApplicationDown
        expr: up == 0 and on (job, instance) last_over_time(gobridge_mqtt_session_leader[6h])
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }}, which has MQTT sessions, does not answer"
          runbook_url: docs/operations/runbooks.md#store-damaged

      # Pods that leave service discovery leave no `up` behind. It ends after six hours, for a service that is meant to be gone.
      # An application whose last provided session was removed is still there.
      - alert: MqttServiceGone
        expr: |
          max by (job, session) (last_over_time(gobridge_mqtt_session_leader[6h]))
            unless on (job) gobridge_mqtt_session_leader
            unless on (job) gobridge_mqtt_session_degradations{reason="topology-provider"}
            unless on (job) (up == 0 and on (job, instance) last_over_time(gobridge_mqtt_session_leader[6h]))
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "No instance of {{ $labels.job }} is left, so nobody has session {{ $labels.session }}"
          runbook_url: docs/operations/runbooks.md#service-gone

      - alert: MqttTakeoverFailed
        expr: gobridge_mqtt_session_degradations{reason="takeover-failed"} > 0
        labels:
          severity: critical
        annotations:
          summary: "Session {{ $labels.session }} of {{ $labels.instance }} could not take over its stores"
          runbook_url: docs/operations/runbooks.md#takeover-failed

      # Only replicas have this meter. If one job scrapes several services, or several members of a shared subscription, add the
      # labels that tell them apart: otherwise the leader of one hides that another has none.
      - alert: MqttNoLeader
        expr: |
          max by (job, session) (gobridge_mqtt_settlement_window_utilization_ratio or gobridge_mqtt_session_lease_confirmed)
            and max by (job, session) (gobridge_mqtt_session_lease_confirmed) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No replica of {{ $labels.job }} has the lease of session {{ $labels.session }}, so no message is acknowledged. The window is {{ $value | humanizePercentage }} used"
          runbook_url: docs/operations/runbooks.md#lease-lapsed

      # While another replica leads, this one is only no spare.
      - alert: MqttLeaseLapsed
        expr: |
          gobridge_mqtt_session_degradations{reason="lease-lapsed"} > 0
            and on (job, session) gobridge_mqtt_session_lease_confirmed == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot read the lease of session {{ $labels.session }}, and could not take over"
          runbook_url: docs/operations/runbooks.md#lease-lapsed

      - alert: MqttLeaseWentBack
        expr: |
          (
            gobridge_mqtt_losses_total{kind=~"lease-went-back|failover"} > 0 unless (
              last_over_time(gobridge_mqtt_losses_total{kind=~"lease-went-back|failover"}[1h] offset 1h)
              unless on (job, instance) time() - process_start_time_seconds < 3600
            )
            or increase(gobridge_mqtt_losses_total{kind=~"lease-went-back|failover"}[1h])
          ) > 0
        labels:
          severity: critical
        annotations:
          summary: "The database of session {{ $labels.session }} of {{ $labels.instance }} has lost commits, and perhaps messages"
          runbook_url: docs/operations/runbooks.md#lease-went-back

      # A session that cannot connect either has an alert of its own, and that of a leader stands for its standbys too.
      - alert: MqttPublishConnectionDown
        expr: |
          gobridge_mqtt_session_degradations{reason="publish-connection"} > 0
            unless ignoring (reason, state) gobridge_mqtt_session_state{state=~"connecting|reconnecting"} == 1
            unless on (job, session) (
              gobridge_mqtt_session_state{state=~"connecting|reconnecting"} == 1
              and on (job, instance, session) gobridge_mqtt_session_lease_confirmed == 1
            )
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The connection for publishing of session {{ $labels.session }} of {{ $labels.instance }} is refused or down"
          runbook_url: docs/operations/runbooks.md#publish-connection

      # A rolling move to a new broker looks the same, but ends sooner.
      - alert: MqttOtherBroker
        expr: gobridge_mqtt_session_degradations{reason="other-broker"} > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} stands by for session {{ $labels.session }}, whose stores belong to another broker or application"
          runbook_url: docs/operations/runbooks.md#other-broker

      - alert: MqttProvidedRoutes
        expr: gobridge_mqtt_session_degradations{reason=~"topology-provider|topology-entry"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Session {{ $labels.session }} of {{ $labels.instance }} lacks changes to its provided routes or sessions: {{ $labels.reason }}"
          runbook_url: docs/operations/runbooks.md#provided-routes

      - alert: MqttMigrationRequired
        expr: gobridge_mqtt_session_state{state="migration-required"} == 1
        labels:
          severity: critical
        annotations:
          summary: "Session {{ $labels.session }} of {{ $labels.instance }} waits for a decision"
          runbook_url: docs/operations/runbooks.md#migration-required

      - alert: MqttPoison
        expr: |
          (
            gobridge_mqtt_ingress_poison_dropped_messages_total > 0 unless (
              last_over_time(gobridge_mqtt_ingress_poison_dropped_messages_total[1h] offset 1h)
              unless on (job, instance) time() - process_start_time_seconds < 3600
            )
            or increase(gobridge_mqtt_ingress_poison_dropped_messages_total[1h])
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: "Messages for session {{ $labels.session }} of {{ $labels.instance }} break a limit: {{ $labels.class }}"
          runbook_url: docs/operations/runbooks.md#poison

      - alert: MqttOrphans
        expr: |
          (
            gobridge_mqtt_router_unmatched_dropped_messages_total > 0 unless (
              last_over_time(gobridge_mqtt_router_unmatched_dropped_messages_total[1h] offset 15m)
              unless on (job, instance) time() - process_start_time_seconds < 900
            )
            or increase(gobridge_mqtt_router_unmatched_dropped_messages_total[15m])
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: "The broker sends session {{ $labels.session }} of {{ $labels.instance }} messages that nobody wants"
          runbook_url: docs/operations/runbooks.md#orphan-not-effective

      - alert: MqttSessionLost
        expr: |
          (
            gobridge_mqtt_session_lost_sessions_total > 0 unless (
              last_over_time(gobridge_mqtt_session_lost_sessions_total[1h] offset 1h)
              unless on (job, instance) time() - process_start_time_seconds < 3600
            )
            or increase(gobridge_mqtt_session_lost_sessions_total[1h])
          ) > 0
        labels:
          severity: critical
        annotations:
          summary: "The broker has lost session {{ $labels.session }} of {{ $labels.instance }} and its messages"
          runbook_url: docs/operations/runbooks.md#session-lost

      - alert: MqttReceiveMaximumExceeded
        expr: gobridge_mqtt_settlement_window_utilization_ratio > 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The broker sends session {{ $labels.session }} of {{ $labels.instance }} more than its Receive Maximum"
          runbook_url: docs/operations/runbooks.md#receive-maximum-exceeded
