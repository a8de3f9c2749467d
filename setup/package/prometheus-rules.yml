# Alerting rules for Prometheus. Scrape metrics-addr of every node in a job named panal; see "Monitor with Prometheus" in the manual.
groups:
  - name: panal
    rules:
      # Every manager exports the whole list, and max makes one alert of it. What follows from a node's problem gets none.
      - alert: PanalProblem
        expr: max by (job, problem, kind, object, severity) (panal_problem_since_seconds{severity!="note", follows="", scope="swarm"})
        for: 1m
        annotations:
          summary: "{{ $labels.object }} has a problem of the kind {{ $labels.kind }}"
          description: Run panal doctor on a manager for its cause and remedy.
      # Only the node itself can say this.
      - alert: PanalNodeWithoutLeader
        expr: max by (job, object, severity) (panal_problem_since_seconds{scope="node", kind=~"leader|membership"})
        for: 1m
        annotations:
          summary: "{{ $labels.object }} does not take part in its swarm"
          description: Run panal doctor on that node.
      - alert: PanalUnwatched
        expr: absent(swarm_manager_leader{job="panal"} == 1)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Prometheus reaches no leader of the swarm, so nothing is known about it
