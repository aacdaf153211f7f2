# Alert rules for clusters scraped as in prometheus.yml: one job per cluster, with all its nodes as targets.
# Each node reports on the whole cluster. Reports about other nodes from a node without quorum are ignored.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastNoQuorum
        expr: max by (job) (ha_cluster_corosync_quorate) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} has no quorum: no resources are started or recovered"
          help: "holdfast status"

      - alert: HoldfastResourceDown
        expr: |
          min by (job, resource) (
            holdfast_resource_up and on (job, instance) ha_cluster_corosync_quorate == 1
          ) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.resource }} of {{ $labels.job }} is not running as configured"
          help: "holdfast resource why {{ $labels.resource }}"

      - alert: HoldfastMemberUnclean
        expr: |
          max by (job, node) (
            ha_cluster_pacemaker_nodes{status="unclean"} and on (job, instance) ha_cluster_corosync_quorate == 1
          ) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.job }} is lost and has not been fenced: its resources stay blocked"
          help: "holdfast node fence {{ $labels.node }}"

      # Targets seen in the last week must still respond, because a cluster without power exports no other signal.
      - alert: HoldfastClusterSilent
        expr: max by (job) (up and on (job, instance) last_over_time(holdfast_build_info[7d])) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "no node of {{ $labels.job }} can be scraped: the whole cluster may be down"
          help: "holdfast status, on any node"

      - alert: HoldfastMemberSilent
        expr: up == 0 and on (job) last_over_time(holdfast_build_info[7d])
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} cannot be scraped"

      - alert: HoldfastNoRedundancy
        expr: max by (job) (holdfast_tolerable_member_losses) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} has no redundancy: one more node failure can stop a resource permanently"
          help: "holdfast status"

      - alert: HoldfastNoFencing
        expr: max by (job) (holdfast_fencing_configured) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} has no fencing: the resources of a lost node will not be recovered"

      - alert: HoldfastStatusOld
        expr: holdfast_status_age_seconds > 15
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} has had no update from the leader for {{ $value | humanizeDuration }}"

      - alert: HoldfastLinkDown
        expr: |
          holdfast_link_up == 0 and on (job, peer) label_replace(
            max by (job, node) (ha_cluster_pacemaker_nodes{status="online"}) == 1, "peer", "$1", "node", "(.*)"
          )
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} receives no heartbeats from {{ $labels.peer }} on link {{ $labels.link }}"

      - alert: HoldfastAgentSlow
        expr: |
          histogram_quantile(0.95, rate(holdfast_agent_duration_seconds_bucket[1h]))
            > 0.5 * holdfast_agent_timeout_seconds
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.action }} of {{ $labels.agent }} on {{ $labels.instance }} takes more than half of its timeout"

      - alert: HoldfastDiskSlow
        expr: histogram_quantile(0.99, rate(holdfast_store_write_duration_seconds_bucket[15m])) > 0.25
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "the disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} per write: changes are slow"

      - alert: HoldfastVersionsDiffer
        expr: count by (job) (count by (job, version) (holdfast_build_info)) > 1
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "nodes of {{ $labels.job }} have run different versions for a day: complete the upgrade"

      - alert: HoldfastAlertsGivenUp
        expr: increase(holdfast_alerts_total{result="given_up"}[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} failed to deliver events to the recipients of {{ $labels.alert }}"
          help: "holdfast alert test {{ $labels.alert }}"
