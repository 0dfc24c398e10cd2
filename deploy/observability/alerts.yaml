# Alerts of a Parlor installation. Each has a page in docs/runbooks/ of the same name: what it means, how
# to see more, what to do. `for` is long enough that a restart or a rolling update wakes nobody.
groups:
  - name: parlor
    rules:
      - alert: ParlorRoleDown
        expr: up{job=~"parlor.*"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          runbook_url: docs/runbooks/role-down.md

      - alert: ParlorNobodyListens
        expr: max by (world, inbox) (parlor_inbox_consumers) == 0 and max by (world, inbox) (parlor_inbox_waiting) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "nobody listens at {{ $labels.inbox }}, and messages wait there"
          runbook_url: docs/runbooks/nobody-listens.md

      - alert: ParlorInboxGrows
        expr: max by (world, inbox) (parlor_inbox_waiting) > 1000 and max by (world, inbox) (deriv(parlor_inbox_waiting[10m])) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.inbox }} holds {{ $value }} messages and grows"
          runbook_url: docs/runbooks/inbox-grows.md

      - alert: ParlorOutboxGrows
        expr: max by (world) (parlor_outbox_rows) > 10000
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} envelopes of {{ $labels.world }} wait to be sent"
          runbook_url: docs/runbooks/outbox-grows.md

      - alert: ParlorDeadLetters
        expr: sum (increase(parlor_dead_letters_total[15m])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "messages were put aside as dead letters"
          runbook_url: docs/runbooks/dead-letters.md

      - alert: ParlorRequestsFail
        expr: >-
          sum (rate(parlor_http_requests_total{status=~"5.."}[5m]))
          / clamp_min(sum (rate(parlor_http_requests_total[5m])), 1e-9) > 0.05
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value | humanizePercentage }} of requests fail"
          runbook_url: docs/runbooks/requests-fail.md

      - alert: ParlorStoreSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(parlor_store_commit_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "one commit in a hundred takes longer than {{ $value | humanizeDuration }}"
          runbook_url: docs/runbooks/store-slow.md

      - alert: ParlorStoreAway
        expr: sum (rate(parlor_retries_total[2m])) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "calls to the store are tried again and again"
          runbook_url: docs/runbooks/store-away.md

      - alert: ParlorBusRefuses
        expr: >-
          sum (rate(parlor_bus_published_total{outcome="failed"}[5m]))
          / clamp_min(sum (rate(parlor_bus_published_total[5m])), 1e-9) > 0.01
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value | humanizePercentage }} of what is sent is not confirmed"
          runbook_url: docs/runbooks/bus-refuses.md

      - alert: ParlorModelsFail
        expr: >-
          sum by (model) (rate(parlor_model_calls_total{outcome!="ok"}[10m]))
          / clamp_min(sum by (model) (rate(parlor_model_calls_total[10m])), 1e-9) > 0.2
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value | humanizePercentage }} of calls to {{ $labels.model }} fail"
          runbook_url: docs/runbooks/models-fail.md

      - alert: ParlorWordsBehind
        expr: max (parlor_words_behind_seconds) > 600
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "the index of words is {{ $value | humanizeDuration }} behind"
          runbook_url: docs/runbooks/words-behind.md
