# Prometheus alert rules for Ham4Db. Add this file to rule_files in prometheus.yml.
groups:
  - name: ham4db
    rules:
      - alert: Ham4DbClusterDown
        expr: min by (cluster, alias) (ham4db_cluster_health) > 2 unless on (cluster) ham4db_cluster_health_reason{code="paused"} > 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: 'Clients cannot commit in {{ $labels.alias }}.'
          command: 'ham4db status'
      - alert: Ham4DbReplicaBroken
        expr: ham4db_cluster_health_reason{code=~"replica-.*",code!="replica-lagging"} > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'A replica of {{ $labels.alias }} is unreachable or does not replicate.'
          command: 'ham4db problems {{ $labels.cluster }}'
      - alert: Ham4DbFormerPrimaryUnsafe
        expr: ham4db_cluster_health_reason{code="former-primary-not-fenced"} > 0 or ham4db_cluster_health_reason{code="former-primary-diverged"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'A former primary of {{ $labels.alias }} may accept writes or has diverged.'
          command: 'ham4db status'
      - alert: Ham4DbDurabilityLost
        expr: ham4db_cluster_health_reason{code="durability-lost"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Commits in {{ $labels.alias }} do not wait for a replica.'
          command: 'ham4db status'
      - alert: Ham4DbProtectionLost
        expr: max by (cluster, alias) (ham4db_cluster_protected) == 0 and max by (cluster, alias) (max_over_time(ham4db_cluster_protected[7d])) > 0 unless on (cluster) ham4db_cluster_health_reason{code="paused"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.alias }} was protected, and no longer is.'
          command: 'ham4db check {{ $labels.cluster }}'
      - alert: Ham4DbOwnPartFailing
        expr: ham4db_cluster_health_reason{code=~"(agent|manager|certificate|router|store)-.*"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'A manager, the store, an agent, a router or a certificate of {{ $labels.alias }} needs attention.'
          command: 'ham4db status'
      - alert: Ham4DbFailoverNotReady
        expr: ham4db_cluster_failover_ready == 0 unless on (cluster) ham4db_cluster_health_reason{code="paused"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'A dead primary of {{ $labels.alias }} would not be replaced automatically.'
          command: 'ham4db check {{ $labels.cluster }}'
      - alert: Ham4DbPauseForgotten
        expr: ham4db_cluster_health_reason{code="pause-overdue"} > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.alias }} has been paused for longer than planned.'
          command: 'ham4db status'
      - alert: Ham4DbNotWatching
        expr: ham4db_oldest_probe_age_seconds > 60 or absent(ham4db_clusters) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'No manager runs, or a cluster is not probed.'
          command: 'ham4db status'
      - alert: Ham4DbRecoveryUnacknowledged
        expr: ham4db_recoveries_unacknowledged > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: 'A recovery took place and may block the next one.'
          command: 'ham4db recoveries'
      - alert: Ham4DbWebhookFailed
        expr: ham4db_webhooks{status="dead"} > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: 'A webhook was not delivered to {{ $labels.endpoint }}.'
          command: 'ham4db webhooks'
      - alert: Ham4DbDecisionsWaiting
        expr: ham4db_queue_oldest_seconds{queue="entities"} > 60
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Decisions have waited for more than a minute.'
          command: 'ham4db status'
