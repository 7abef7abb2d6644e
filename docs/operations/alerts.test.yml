# promtool test rules alerts.test.yml
#
# Each instance has the failure that it is named after, and fires the alert of that failure and no other.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      # Works, was restarted once, and has some dead letters that somebody has seen.
      - series: up{instance="healthy"}
        values: 1x40
      - series: gobridge_mqtt_session_leader{instance="healthy"}
        values: 1x40
      - series: gobridge_mqtt_session_state{instance="healthy", state="active"}
        values: 1x40
      - series: gobridge_mqtt_session_connects_total{instance="healthy", outcome="success", reason_code="0x00"}
        values: 1x20 2x20
      - series: gobridge_mqtt_session_takeovers_total{instance="healthy"}
        values: 0x20 1x20
      - series: gobridge_mqtt_session_recoveries_total{instance="healthy"}
        values: 0x40
      - series: gobridge_mqtt_session_degradations{instance="healthy", reason="stuck-handler"}
        values: 0x40
      - series: gobridge_mqtt_dead_letters_stored_messages{instance="healthy"}
        values: 3x40
      - series: gobridge_mqtt_dead_letters_capacity_messages{instance="healthy"}
        values: 10000x40
      - series: gobridge_mqtt_settlement_window_utilization_ratio{instance="healthy"}
        values: 1x40
      # Had a backlog in the outbox for three minutes.
      - series: gobridge_mqtt_outbox_oldest_age_seconds{instance="healthy"}
        values: 0x27 60 120 180 0x9
      # Has just begun to wait for its database, and had a full window a while ago.
      - series: gobridge_mqtt_session_degradations{instance="healthy", reason="outage"}
        values: 0x29 1 0x9
      - series: gobridge_mqtt_session_degradations{instance="healthy", reason="broker-queueing"}
        values: 0x19 1 0x19
      # Is catching up after a short outage, and has just been deployed without one of its routes.
      - series: gobridge_mqtt_inbox_oldest_age_seconds{instance="healthy", route="readings"}
        values: 0x22 60+60x6 100 0x9
      - series: gobridge_mqtt_inbox_expired_messages_total{instance="healthy", route="readings"}
        values: 2x40
      - series: gobridge_mqtt_session_degradations{instance="healthy", reason="inbox-stranded"}
        values: 0x27 1x3 0x8
      # Was refused, and is connected again.
      - series: gobridge_mqtt_session_connects_total{instance="healthy", outcome="refused", reason_code="0x87"}
        values: 0x25 3x15

      - series: gobridge_mqtt_session_connects_total{instance="away", outcome="unreachable", reason_code="none"}
        values: 0+1x40
      - series: gobridge_mqtt_session_state{instance="away", state="reconnecting"}
        values: 1x40
      - series: gobridge_mqtt_session_connects_total{instance="refused", outcome="refused", reason_code="0x87"}
        values: 0+1x40
      - series: gobridge_mqtt_session_state{instance="refused", state="connecting"}
        values: 1x40
      - series: gobridge_mqtt_session_connects_total{instance="tls", outcome="tls", reason_code="none"}
        values: 0+1x40
      - series: gobridge_mqtt_session_state{instance="tls", state="connecting"}
        values: 1x40
      - series: gobridge_mqtt_session_connects_total{instance="quota", outcome="refused", reason_code="0x97"}
        values: 0+1x40
      - series: gobridge_mqtt_session_state{instance="quota", state="connecting"}
        values: 1x40
      - series: gobridge_mqtt_publish_results_total{instance="publish", outcome="refused"}
        values: 0x25 1x15
      - series: gobridge_mqtt_session_degradations{instance="subscriptions", reason="subscriptions"}
        values: 1x40

      - series: gobridge_mqtt_session_takeovers_total{instance="taken-over"}
        values: 0+1x40
      - series: gobridge_mqtt_session_connects_total{instance="cut", outcome="success", reason_code="0x00"}
        values: 0+1x40
      - series: gobridge_mqtt_session_recoveries_total{instance="cut"}
        values: 0x40
      # Connects as often, because a handler wants its messages again.
      - series: gobridge_mqtt_session_connects_total{instance="recovers", outcome="success", reason_code="0x00"}
        values: 0+1x40
      - series: gobridge_mqtt_session_recoveries_total{instance="recovers"}
        values: 0+1x40

      - series: gobridge_mqtt_session_degradations{instance="stuck", reason="stuck-handler"}
        values: 1x40
      - series: gobridge_mqtt_session_degradations{instance="lagging", reason="route-lag"}
        values: 1x40
      - series: gobridge_mqtt_session_degradations{instance="outage", reason="outage"}
        values: 1x40
      - series: gobridge_mqtt_route_held_keys{instance="outage", route="readings"}
        values: 50x40
      - series: gobridge_mqtt_route_oldest_age_seconds{instance="outage", route="readings"}
        values: 0+60x40
      - series: gobridge_mqtt_route_held_keys{instance="held", route="readings"}
        values: 1x40
      - series: gobridge_mqtt_route_oldest_age_seconds{instance="held", route="readings"}
        values: 0+60x40
      - series: gobridge_mqtt_route_held_keys{instance="healthy", route="readings"}
        values: 1x40
      - series: gobridge_mqtt_route_oldest_age_seconds{instance="healthy", route="readings"}
        values: 3x40
      - series: gobridge_mqtt_session_degradations{instance="hold-limit", reason="hold-limit"}
        values: 1x40
      - series: gobridge_mqtt_session_degradations{instance="queueing", reason="broker-queueing"}
        values: 0x27 1 0x11
      - series: gobridge_mqtt_dead_letters_total{instance="dead-letters", route="r", outcome="written"}
        values: 0x25 1x15
      - series: gobridge_mqtt_dead_letters_stored_messages{instance="nearly-full"}
        values: 8001x40
      - series: gobridge_mqtt_dead_letters_capacity_messages{instance="nearly-full"}
        values: 10000x40
      - series: gobridge_mqtt_outbox_oldest_age_seconds{instance="backlog"}
        values: 0+60x40
      - series: gobridge_mqtt_session_degradations{instance="stalled", reason="publish-stalled"}
        values: 1x40
      - series: gobridge_mqtt_session_degradations{instance="full", reason="dead-letters"}
        values: 1x40
      - series: gobridge_mqtt_store_failures_total{instance="damaged", store="ledger"}
        values: 0x25 1x15
      - series: gobridge_mqtt_session_connects_total{instance="unreadable", outcome="store", reason_code="none"}
        values: 0+1x40
      - series: up{instance="down"}
        values: 1x20 0x20
      - series: gobridge_mqtt_session_leader{instance="down"}
        values: 1x20

      - series: gobridge_mqtt_inbox_oldest_age_seconds{instance="behind", route="readings"}
        values: 0+60x40
      - series: gobridge_mqtt_session_degradations{instance="filling", reason="inbox-filling"}
        values: 0x25 1x15
      - series: gobridge_mqtt_session_degradations{instance="blocked", reason="inbox-blocked"}
        values: 0x27 1 0x12
      - series: gobridge_mqtt_router_shed_messages_total{instance="dropping", reason="inbox-full"}
        values: 0x25 7x15
      - series: gobridge_mqtt_session_degradations{instance="inbox-damaged", reason="inbox-damaged"}
        values: 0x29 1x10
      - series: gobridge_mqtt_session_degradations{instance="spare", reason="takeover-failed"}
        values: 0x29 1x10
      - series: gobridge_mqtt_session_degradations{instance="stranded", reason="inbox-stranded"}
        values: 1x40
      - series: gobridge_mqtt_inbox_expired_messages_total{instance="expiring", route="readings"}
        values: 0x25 1x15

      - series: gobridge_mqtt_session_state{instance="migration", state="migration-required"}
        values: 1x40
      - series: gobridge_mqtt_ingress_poison_dropped_messages_total{instance="poison", class="payload"}
        values: 0x25 1x15
      - series: gobridge_mqtt_router_unmatched_dropped_messages_total{instance="orphans"}
        values: 0x25 1x15
      - series: gobridge_mqtt_session_lost_sessions_total{instance="lost"}
        values: 0x25 1x15
      - series: gobridge_mqtt_settlement_window_utilization_ratio{instance="overrun"}
        values: 1.5x40
      - series: gobridge_mqtt_losses_total{instance="timed-out", kind="publish-failed"}
        values: 0x25 20x15
      - series: gobridge_mqtt_losses_total{instance="overflowed", kind="broker-dropped"}
        values: 0x25 20x15
      - series: gobridge_mqtt_losses_total{instance="dropped", kind="failure-dropped"}
        values: 0x25 1x15
      - series: gobridge_mqtt_losses_total{instance="unpaused", kind="pause-ended"}
        values: 0x25 1x15
      - series: gobridge_mqtt_losses_total{instance="lost", kind="session-lost"}
        values: 0x25 1x15
    promql_expr_test:
      - expr: count by (instance, alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{instance="away", alertname="MqttBrokerAway"}', value: 1 }
          - { labels: '{instance="refused", alertname="MqttCredentialsRefused"}', value: 1 }
          - { labels: '{instance="tls", alertname="MqttTlsFails"}', value: 1 }
          - { labels: '{instance="quota", alertname="MqttQuotaExceeded"}', value: 1 }
          - { labels: '{instance="publish", alertname="MqttPublishRefused"}', value: 1 }
          - { labels: '{instance="subscriptions", alertname="MqttSubscriptionsMissing"}', value: 1 }
          - { labels: '{instance="taken-over", alertname="MqttSessionTakenOver"}', value: 1 }
          - { labels: '{instance="cut", alertname="MqttSessionTakenOver"}', value: 1 }
          - { labels: '{instance="stuck", alertname="MqttMessagesNotHandled"}', value: 1 }
          - { labels: '{instance="lagging", alertname="MqttRouteLag"}', value: 1 }
          - { labels: '{instance="outage", alertname="MqttRouteOutage"}', value: 1 }
          - { labels: '{instance="held", alertname="MqttKeysHeld"}', value: 1 }
          - { labels: '{instance="hold-limit", alertname="MqttHoldLimit"}', value: 1 }
          - { labels: '{instance="queueing", alertname="MqttBrokerQueueing"}', value: 1 }
          - { labels: '{instance="behind", alertname="MqttInboxBacklog"}', value: 1 }
          - { labels: '{instance="filling", alertname="MqttInboxNearlyFull"}', value: 1 }
          - { labels: '{instance="blocked", alertname="MqttInboxBlocked"}', value: 1 }
          - { labels: '{instance="dropping", alertname="MqttInboxDropping"}', value: 1 }
          - { labels: '{instance="inbox-damaged", alertname="MqttInboxDamaged"}', value: 1 }
          - { labels: '{instance="spare", alertname="MqttTakeoverFailed"}', value: 1 }
          - { labels: '{instance="stranded", alertname="MqttInboxStranded"}', value: 1 }
          - { labels: '{instance="expiring", alertname="MqttInboxExpired"}', value: 1 }
          - { labels: '{instance="dead-letters", alertname="MqttDeadLettersGrowing"}', value: 1 }
          - { labels: '{instance="nearly-full", alertname="MqttStoreNearlyFull"}', value: 1 }
          - { labels: '{instance="backlog", alertname="MqttOutboxBacklog"}', value: 1 }
          - { labels: '{instance="stalled", alertname="MqttPublishStalled"}', value: 1 }
          - { labels: '{instance="full", alertname="MqttStoreFull"}', value: 1 }
          - { labels: '{instance="damaged", alertname="MqttStoreFails"}', value: 1 }
          - { labels: '{instance="unreadable", alertname="MqttStoreFails"}', value: 1 }
          - { labels: '{instance="down", alertname="MqttApplicationDown"}', value: 1 }
          - { labels: '{instance="migration", alertname="MqttMigrationRequired"}', value: 1 }
          - { labels: '{instance="poison", alertname="MqttPoison"}', value: 1 }
          - { labels: '{instance="orphans", alertname="MqttOrphans"}', value: 1 }
          - { labels: '{instance="lost", alertname="MqttSessionLost"}', value: 1 }
          - { labels: '{instance="overrun", alertname="MqttReceiveMaximumExceeded"}', value: 1 }
          - { labels: '{instance="timed-out", alertname="MqttPublishFailed"}', value: 1 }
          - { labels: '{instance="overflowed", alertname="MqttBrokerDropped"}', value: 1 }
          - { labels: '{instance="dropped", alertname="MqttMessagesDropped"}', value: 1 }
          - { labels: '{instance="unpaused", alertname="MqttPauseEnded"}', value: 1 }

  # New instances, which have counted before their first scrape.
  - interval: 1m
    input_series:
      - series: gobridge_mqtt_session_connects_total{instance="away", outcome="unreachable", reason_code="none"}
        values: _x100 1x100
      - series: gobridge_mqtt_session_state{instance="away", state="connecting"}
        values: _x100 1x100
      - series: gobridge_mqtt_session_connects_total{instance="refused", outcome="refused", reason_code="0x87"}
        values: _x100 1x100
      - series: gobridge_mqtt_session_state{instance="refused", state="connecting"}
        values: _x100 1x100
      - series: gobridge_mqtt_session_connects_total{instance="tls", outcome="tls", reason_code="none"}
        values: _x100 1x100
      - series: gobridge_mqtt_session_state{instance="tls", state="connecting"}
        values: _x100 1x100
      - series: gobridge_mqtt_session_connects_total{instance="quota", outcome="refused", reason_code="0x97"}
        values: _x100 1x100
      - series: gobridge_mqtt_session_state{instance="quota", state="connecting"}
        values: _x100 1x100
      - series: gobridge_mqtt_session_takeovers_total{instance="taken-over"}
        values: _x100 2x100
      - series: gobridge_mqtt_session_connects_total{instance="cut", outcome="success", reason_code="0x00"}
        values: _x100 5x100
      - series: gobridge_mqtt_session_recoveries_total{instance="cut"}
        values: _x100 0x100
      - series: gobridge_mqtt_publish_results_total{instance="publish", outcome="refused"}
        values: _x100 1x100
      - series: gobridge_mqtt_losses_total{instance="timed-out", kind="publish-failed"}
        values: _x100 20x100
      - series: gobridge_mqtt_losses_total{instance="overflowed", kind="broker-dropped"}
        values: _x100 20x100
      - series: gobridge_mqtt_losses_total{instance="dropped", kind="closing"}
        values: _x100 1x100
      - series: gobridge_mqtt_losses_total{instance="unpaused", kind="pause-ended"}
        values: _x100 1x100
      - series: gobridge_mqtt_router_shed_messages_total{instance="dropping", reason="inbox-full"}
        values: _x100 1x100
      - series: gobridge_mqtt_inbox_expired_messages_total{instance="expiring", route="r"}
        values: _x100 1x100
      - series: gobridge_mqtt_dead_letters_total{instance="dead-letters", route="r", outcome="written"}
        values: _x100 1x100
      - series: gobridge_mqtt_store_failures_total{instance="damaged", store="ledger"}
        values: _x100 1x100
      - series: gobridge_mqtt_session_connects_total{instance="unreadable", outcome="store", reason_code="none"}
        values: _x100 1x100
      - series: gobridge_mqtt_ingress_poison_dropped_messages_total{instance="poison", class="payload"}
        values: _x100 1x100
      - series: gobridge_mqtt_router_unmatched_dropped_messages_total{instance="orphans"}
        values: _x100 1x100
      - series: gobridge_mqtt_session_lost_sessions_total{instance="lost"}
        values: _x100 1x100
      # Has the labels and the count of the process before it, so the counter shows no reset.
      - series: gobridge_mqtt_session_lost_sessions_total{instance="restarted"}
        values: 1x200
      - series: process_start_time_seconds{instance="restarted"}
        values: 0x99 6000x100
      # A restart does not end the alert of the process before it.
      - series: gobridge_mqtt_session_lost_sessions_total{instance="replaced"}
        values: 0x94 1x4 0x100
      - series: process_start_time_seconds{instance="replaced"}
        values: 0x99 6000x100
      # Lost a session long ago, and was not scraped for a while.
      - series: gobridge_mqtt_session_lost_sessions_total{instance="healthy"}
        values: 1x29 _x20 1x150
      - series: process_start_time_seconds{instance="healthy"}
        values: 0x200
    promql_expr_test:
      - expr: count by (instance, alertname) (ALERTS{alertstate="firing"})
        eval_time: 105m
        exp_samples:
          - { labels: '{instance="away", alertname="MqttBrokerAway"}', value: 1 }
          - { labels: '{instance="refused", alertname="MqttCredentialsRefused"}', value: 1 }
          - { labels: '{instance="tls", alertname="MqttTlsFails"}', value: 1 }
          - { labels: '{instance="quota", alertname="MqttQuotaExceeded"}', value: 1 }
          - { labels: '{instance="taken-over", alertname="MqttSessionTakenOver"}', value: 1 }
          - { labels: '{instance="cut", alertname="MqttSessionTakenOver"}', value: 1 }
          - { labels: '{instance="publish", alertname="MqttPublishRefused"}', value: 1 }
          - { labels: '{instance="timed-out", alertname="MqttPublishFailed"}', value: 1 }
          - { labels: '{instance="overflowed", alertname="MqttBrokerDropped"}', value: 1 }
          - { labels: '{instance="dropped", alertname="MqttMessagesDropped"}', value: 1 }
          - { labels: '{instance="unpaused", alertname="MqttPauseEnded"}', value: 1 }
          - { labels: '{instance="dropping", alertname="MqttInboxDropping"}', value: 1 }
          - { labels: '{instance="expiring", alertname="MqttInboxExpired"}', value: 1 }
          - { labels: '{instance="dead-letters", alertname="MqttDeadLettersGrowing"}', value: 1 }
          - { labels: '{instance="damaged", alertname="MqttStoreFails"}', value: 1 }
          - { labels: '{instance="unreadable", alertname="MqttStoreFails"}', value: 1 }
          - { labels: '{instance="poison", alertname="MqttPoison"}', value: 1 }
          - { labels: '{instance="orphans", alertname="MqttOrphans"}', value: 1 }
          - { labels: '{instance="lost", alertname="MqttSessionLost"}', value: 1 }
          - { labels: '{instance="restarted", alertname="MqttSessionLost"}', value: 1 }
          - { labels: '{instance="replaced", alertname="MqttSessionLost"}', value: 1 }
      - expr: count by (instance, alertname) (ALERTS{alertstate="firing"})
        eval_time: 170m
        exp_samples: []

  # Replicas. Each job is a service with the event that it is named after.
  - interval: 1m
    input_series:
      # A scrape falls between two leaders.
      - series: gobridge_mqtt_session_lease_confirmed{job="handover", instance="a", session="default"}
        values: 1x28 0x11
      - series: gobridge_mqtt_session_lease_confirmed{job="handover", instance="b", session="default"}
        values: 0x29 1x10
      - series: gobridge_mqtt_session_lease_confirmed{job="handover", instance="c", session="default"}
        values: 0x40
      - series: gobridge_mqtt_session_state{job="handover", instance="c", session="default", state="standby"}
        values: 1x40
      - series: gobridge_mqtt_session_connects_total{job="handover", instance="b", session="default", outcome="success", reason_code="0x00"}
        values: 0x29 1x10
      - series: gobridge_mqtt_session_recoveries_total{job="handover", instance="b", session="default"}
        values: 0x40

      - series: gobridge_mqtt_session_lease_confirmed{job="database-down", instance="a", session="default"}
        values: 1x19 0x20
      - series: gobridge_mqtt_session_degradations{job="database-down", instance="a", session="default", reason="lease-lapsed"}
        values: 0x19 1x20
      - series: gobridge_mqtt_session_lease_confirmed{job="database-down", instance="b", session="default"}
        values: 0x40
      - series: gobridge_mqtt_session_degradations{job="database-down", instance="b", session="default", reason="lease-lapsed"}
        values: 0x19 1x20

      - series: gobridge_mqtt_session_lease_confirmed{job="cut-off", instance="a", session="default"}
        values: 1x19 0x20
      - series: gobridge_mqtt_session_degradations{job="cut-off", instance="a", session="default", reason="lease-lapsed"}
        values: 0x19 1x20
      - series: gobridge_mqtt_session_lease_confirmed{job="cut-off", instance="b", session="default"}
        values: 0x19 1x20

      - series: gobridge_mqtt_losses_total{job="failover", instance="a", session="default", kind="lease-went-back"}
        values: 0x25 1x15
      - series: gobridge_mqtt_losses_total{job="failover", instance="b", session="default", kind="lease-went-back"}
        values: _x25 1x15
      - series: gobridge_mqtt_losses_total{job="small-buffer", instance="a", session="default", kind="failover"}
        values: 0x25 600x15

      - series: gobridge_mqtt_session_lease_confirmed{job="wrong-password", instance="old", session="default"}
        values: 1x40
      - series: gobridge_mqtt_session_lease_confirmed{job="wrong-password", instance="new", session="default"}
        values: _x25 0x15
      - series: gobridge_mqtt_session_degradations{job="wrong-password", instance="new", session="default", reason="publish-connection"}
        values: _x25 1x15

      - series: gobridge_mqtt_session_degradations{job="second-site", instance="south", session="default", reason="other-broker"}
        values: 1x40
      - series: gobridge_mqtt_session_degradations{job="rolling-move", instance="new", session="default", reason="other-broker"}
        values: _x20 1x5 0x14

      - series: gobridge_mqtt_session_degradations{job="failing-provider", instance="new", session="default", reason="topology-provider"}
        values: _x20 2x19
      - series: gobridge_mqtt_session_degradations{job="slow-first-answer", instance="new", session="default", reason="topology-provider"}
        values: _x20 1 0x18

      - series: gobridge_mqtt_session_degradations{job="broker-away", instance="a", session="default", reason="publish-connection"}
        values: 1x40
      - series: gobridge_mqtt_session_state{job="broker-away", instance="a", session="default", state="reconnecting"}
        values: 1x40
      - series: gobridge_mqtt_session_connects_total{job="broker-away", instance="a", session="default", outcome="unreachable", reason_code="none"}
        values: 0+1x40
    promql_expr_test:
      - expr: count by (job, instance, alertname) (max_over_time(ALERTS{alertstate="firing"}[40m]))
        eval_time: 40m
        exp_samples:
          - { labels: '{job="database-down", alertname="MqttNoLeader"}', value: 1 }
          - { labels: '{job="cut-off", instance="a", alertname="MqttLeaseLapsed"}', value: 1 }
          - { labels: '{job="failover", instance="a", alertname="MqttLeaseWentBack"}', value: 1 }
          - { labels: '{job="failover", instance="b", alertname="MqttLeaseWentBack"}', value: 1 }
          - { labels: '{job="small-buffer", instance="a", alertname="MqttLeaseWentBack"}', value: 1 }
          - { labels: '{job="wrong-password", instance="new", alertname="MqttPublishConnectionDown"}', value: 1 }
          - { labels: '{job="second-site", instance="south", alertname="MqttOtherBroker"}', value: 1 }
          - { labels: '{job="failing-provider", instance="new", alertname="MqttProvidedRoutes"}', value: 1 }
          - { labels: '{job="broker-away", instance="a", alertname="MqttBrokerAway"}', value: 1 }

  # One cause raises one alert, and a second one only for a loss that the first does not predict.
  - interval: 1m
    input_series:
      # The inbox and the ledger notice the outage before the lease does.
      - series: gobridge_mqtt_session_lease_confirmed{job="database-down", instance="a", session="default"}
        values: 1x9 0x9 1x20
      - series: gobridge_mqtt_session_lease_confirmed{job="database-down", instance="b", session="default"}
        values: 0x40
      - series: gobridge_mqtt_session_degradations{job="database-down", instance="a", session="default", reason="lease-lapsed"}
        values: 0x9 1x9 0x20
      - series: gobridge_mqtt_session_degradations{job="database-down", instance="a", session="default", reason="inbox-blocked"}
        values: 0x9 1 0x29
      - series: gobridge_mqtt_store_failures_total{job="database-down", instance="a", session="default", store="ledger"}
        values: 0x9 1x30
      - series: gobridge_mqtt_settlement_window_utilization_ratio{job="database-down", instance="a", session="default"}
        values: 0x9 0.006x9 0x20
      - series: gobridge_mqtt_settlement_window_utilization_ratio{job="database-down", instance="b", session="default"}
        values: 0x40

      - series: gobridge_mqtt_session_lease_confirmed{job="window-used-up", instance="a", session="default"}
        values: 1x19 0x20
      - series: gobridge_mqtt_session_degradations{job="window-used-up", instance="a", session="default", reason="lease-lapsed"}
        values: 0x19 1x20
      - series: gobridge_mqtt_session_degradations{job="window-used-up", instance="a", session="default", reason="inbox-blocked"}
        values: 0x19 1x20
      - series: gobridge_mqtt_session_degradations{job="window-used-up", instance="a", session="default", reason="broker-queueing"}
        values: 0x24 1x15

      - series: gobridge_mqtt_session_degradations{job="disk-hangs", instance="a", session="default", reason="inbox-blocked"}
        values: 0x19 1x5 0x14
      - series: gobridge_mqtt_session_degradations{job="disk-hangs", instance="a", session="default", reason="broker-queueing"}
        values: 0x19 1x6 0x13

      - series: gobridge_mqtt_session_degradations{job="outage-without-inbox", instance="a", session="default", reason="outage"}
        values: 0x19 1x20
      - series: gobridge_mqtt_session_degradations{job="outage-without-inbox", instance="a", session="default", reason="broker-queueing"}
        values: 0x19 1x20

      - series: gobridge_mqtt_session_lease_confirmed{job="broker-away", instance="a", session="default"}
        values: 1x40
      - series: gobridge_mqtt_session_state{job="broker-away", instance="a", session="default", state="reconnecting"}
        values: 0x19 1x20
      - series: gobridge_mqtt_session_connects_total{job="broker-away", instance="a", session="default", outcome="unreachable", reason_code="none"}
        values: 0x19 1+1x20
      - series: gobridge_mqtt_session_degradations{job="broker-away", instance="a", session="default", reason="publish-connection"}
        values: 0x19 1x20
      - series: gobridge_mqtt_session_lease_confirmed{job="broker-away", instance="b", session="default"}
        values: 0x40
      - series: gobridge_mqtt_session_degradations{job="broker-away", instance="b", session="default", reason="publish-connection"}
        values: 0x19 1x20
    promql_expr_test:
      - expr: count by (job, instance, alertname) (max_over_time(ALERTS{alertstate="firing"}[40m]))
        eval_time: 40m
        exp_samples:
          - { labels: '{job="database-down", alertname="MqttNoLeader"}', value: 1 }
          - { labels: '{job="window-used-up", alertname="MqttNoLeader"}', value: 1 }
          - { labels: '{job="window-used-up", instance="a", alertname="MqttBrokerQueueing"}', value: 1 }
          - { labels: '{job="disk-hangs", instance="a", alertname="MqttInboxBlocked"}', value: 1 }
          - { labels: '{job="outage-without-inbox", instance="a", alertname="MqttRouteOutage"}', value: 1 }
          - { labels: '{job="outage-without-inbox", instance="a", alertname="MqttBrokerQueueing"}', value: 1 }
          - { labels: '{job="broker-away", instance="a", alertname="MqttBrokerAway"}', value: 1 }
    alert_rule_test:
      - alertname: MqttNoLeader
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: database-down, session: default, severity: critical }
            exp_annotations:
              summary: "No replica of database-down has the lease of session default, so no message is acknowledged. The window is 0.6% used"
              runbook_url: docs/operations/runbooks.md#lease-lapsed

  # Services whose instances have the same names, and come and go.
  - interval: 1m
    input_series:
      - series: up{job="replicas-vanish", instance="a"}
        values: 1x19 stale
      - series: gobridge_mqtt_session_leader{job="replicas-vanish", instance="a", session="default"}
        values: 1x19 stale
      - series: gobridge_mqtt_session_lease_confirmed{job="replicas-vanish", instance="a", session="default"}
        values: 1x19 stale
      - series: up{job="replicas-vanish", instance="b"}
        values: 1x19 stale
      - series: gobridge_mqtt_session_leader{job="replicas-vanish", instance="b", session="default"}
        values: 0x19 stale
      - series: gobridge_mqtt_session_lease_confirmed{job="replicas-vanish", instance="b", session="default"}
        values: 0x19 stale

      - series: up{job="pod-vanishes", instance="a"}
        values: 1x19 stale
      - series: gobridge_mqtt_session_leader{job="pod-vanishes", instance="a", session="default"}
        values: 1x19 stale

      - series: up{job="successor-crashes", instance="a"}
        values: 1x19 stale
      - series: gobridge_mqtt_session_leader{job="successor-crashes", instance="a", session="default"}
        values: 1x19 stale
      - series: up{job="successor-crashes", instance="b"}
        values: _x20 0x20

      - series: up{job="down", instance="a"}
        values: 1x19 0x20
      - series: gobridge_mqtt_session_leader{job="down", instance="a", session="default"}
        values: 1x19 stale

      - series: gobridge_mqtt_session_leader{job="deployed", instance="a", session="default"}
        values: 1x19 stale
      - series: gobridge_mqtt_session_leader{job="deployed", instance="b", session="default"}
        values: _x21 1x20

      - series: gobridge_mqtt_session_degradations{job="outage", instance="a", session="default", reason="outage"}
        values: 1x40
      - series: gobridge_mqtt_route_held_keys{job="held", instance="a", session="default", route="r"}
        values: 1x40
      - series: gobridge_mqtt_route_oldest_age_seconds{job="held", instance="a", session="default", route="r"}
        values: 0+60x40
    promql_expr_test:
      - expr: count by (job, instance, alertname) (max_over_time(ALERTS{alertstate="firing"}[40m]))
        eval_time: 40m
        exp_samples:
          - { labels: '{job="replicas-vanish", alertname="MqttServiceGone"}', value: 1 }
          - { labels: '{job="pod-vanishes", alertname="MqttServiceGone"}', value: 1 }
          - { labels: '{job="successor-crashes", alertname="MqttServiceGone"}', value: 1 }
          - { labels: '{job="down", instance="a", alertname="MqttApplicationDown"}', value: 1 }
          - { labels: '{job="outage", instance="a", alertname="MqttRouteOutage"}', value: 1 }
          - { labels: '{job="held", instance="a", alertname="MqttKeysHeld"}', value: 1 }

  # An application with a provider may have no session.
  - interval: 1m
    input_series:
      - series: gobridge_mqtt_session_leader{job="last-session-removed", instance="a", session="site-1"}
        values: 1x9 stale
      - series: gobridge_mqtt_session_degradations{job="last-session-removed", instance="a", session="@application", reason="topology-provider"}
        values: 0x40
      - series: gobridge_mqtt_session_degradations{job="refused-session", instance="a", session="@application", reason="topology-entry"}
        values: 1x40
    promql_expr_test:
      - expr: count by (job, instance, alertname) (max_over_time(ALERTS{alertstate="firing"}[40m]))
        eval_time: 40m
        exp_samples:
          - { labels: '{job="refused-session", instance="a", alertname="MqttProvidedRoutes"}', value: 1 }
