# Alert rules for clusters scraped as in prometheus.yml: one job per cluster, with all its nodes as targets.
# Every node reports on the whole cluster. Reports about other nodes from a node without quorum are ignored.
#
# The annotation "incident" is the code of the incident that a rule covers. Outages wait for one scrape interval, so that
# a single sample taken during a failover does not fire. Rules on open incidents need no delay: the cluster has waited.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastNoQuorum
        expr: max by (job) (ha_cluster_corosync_quorate) == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          incident: NO_QUORUM
          summary: "{{ $labels.job }} has no quorum: no resources are started or recovered"
          help: "holdfast status"

      # The open incident adds resources that fail repeatedly. Outages that another rule explains are left to that rule.
      - alert: HoldfastResourceDown
        expr: |
          min by (job, resource) (
            (
              holdfast_resource_up == 0
                unless on (job, instance, resource) holdfast_incident_resources{code=~"FENCING_FAILED|DRBD_SUSPENDED"}
                unless on (job, instance) holdfast_incidents_open{code="ALL_RESOURCES_STOPPED"}
              or holdfast_incident_resources{code="RESOURCE_DOWN"}
            ) and on (job, instance) ha_cluster_corosync_quorate == 1
          )
        for: 15s
        labels: { severity: critical }
        annotations:
          incident: RESOURCE_DOWN
          summary: "{{ $labels.resource }} in {{ $labels.job }} is down, degraded or failing repeatedly"
          help: "holdfast resource why {{ $labels.resource }}"

      - alert: HoldfastMemberUnclean
        expr: |
          max by (job, node) (
            ha_cluster_pacemaker_nodes{status="unclean"} and on (job, instance) ha_cluster_corosync_quorate == 1
          ) == 1
        for: 15s
        labels: { severity: critical }
        annotations:
          incident: FENCING_FAILED
          summary: "{{ $labels.node }} in {{ $labels.job }} is lost and has not been fenced: its resources stay blocked"
          help: "holdfast node fence {{ $labels.node }}"

      - alert: HoldfastNodeDown
        expr: |
          max by (job, node) (
            holdfast_incident_nodes{code="NODE_DOWN"} and on (job, instance) ha_cluster_corosync_quorate == 1
          )
        labels: { severity: warning }
        annotations:
          incident: NODE_DOWN
          summary: "{{ $labels.node }} in {{ $labels.job }} is down"
          help: "holdfast status"

      - alert: HoldfastResourceDegraded
        expr: |
          max by (job) (
            holdfast_incidents_open{code="RESOURCE_DEGRADED"} and on (job, instance) ha_cluster_corosync_quorate == 1
          )
        labels: { severity: warning }
        annotations:
          incident: RESOURCE_DEGRADED
          summary: "a clone in {{ $labels.job }} has lost an instance"
          help: "holdfast status"

      - alert: HoldfastMaintenanceLeftOn
        expr: |
          max by (job) (
            holdfast_incidents_open{code="MAINTENANCE_LEFT_ON"} and on (job, instance) ha_cluster_corosync_quorate == 1
          )
        labels: { severity: warning }
        annotations:
          incident: MAINTENANCE_LEFT_ON
          summary: "maintenance mode was left on in {{ $labels.job }}: the affected resources are not monitored or recovered"
          help: "holdfast status"

      - alert: HoldfastDrainFailed
        expr: |
          max by (job, node) (
            holdfast_incident_nodes{code="DRAIN_FAILED"} and on (job, instance) ha_cluster_corosync_quorate == 1
          )
        labels: { severity: warning }
        annotations:
          incident: DRAIN_FAILED
          summary: "the drain of {{ $labels.node }} in {{ $labels.job }} failed: no node is drained until it is cleared"
          help: "holdfast status"

      # Lasting status warnings, such as DATABASE_DEGRADED or EARLY_WARNING. The excluded codes have rules of their own.
      - alert: HoldfastOtherIncident
        expr: |
          max by (job, code, severity) (
            holdfast_incidents_open{
              code!~"NO_QUORUM|NO_LEADER|RESOURCE_DOWN|FENCING_FAILED|NODE_DOWN|MAINTENANCE_LEFT_ON",
              code!~"NO_REDUNDANCY|NO_FENCING|LINK_DOWN|DRAIN_FAILED|RESOURCE_DEGRADED"
            } and on (job, instance) ha_cluster_corosync_quorate == 1
          )
        annotations:
          summary: "{{ $labels.job }} has an open incident: {{ $labels.code }}"
          help: "holdfast status"

      - alert: HoldfastFailCountReached
        expr: |
          max by (job, resource, node) (
            ha_cluster_pacemaker_fail_count >= (ha_cluster_pacemaker_migration_threshold > 0)
              and on (job, instance, resource) holdfast_resource_up == 1
              and on (job, instance) ha_cluster_corosync_quorate == 1
          )
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.resource }} in {{ $labels.job }} is running, but has failed too often to run on {{ $labels.node }}"
          help: "holdfast resource cleanup {{ $labels.resource }}"

      # Covers every target seen in the last week, because a cluster without power exports no metrics at all.
      - alert: HoldfastClusterSilent
        expr: max by (job) (up and on (job, instance) last_over_time(holdfast_build_info[7d])) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "no node in {{ $labels.job }} can be scraped: the whole cluster may be down"
          help: "holdfast status, on any node"

      # A node that the cluster reports as down or lost is left to those rules, which fire within five minutes.
      - alert: HoldfastMemberSilent
        expr: |
          up == 0 and on (job) last_over_time(holdfast_build_info[7d])
            unless on (job, instance) (
              last_over_time(holdfast_node_info[7d]) and on (job, node) (
                holdfast_incident_nodes{code=~"NODE_DOWN|FENCING_FAILED|DRAIN_FAILED"}
                  and on (job, instance) ha_cluster_corosync_quorate == 1
              )
            )
            unless on (job) holdfast_warning{code="NODE_DRAINING"}
        for: 6m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} in {{ $labels.job }} cannot be scraped"

      - alert: HoldfastNoRedundancy
        expr: max by (job) (holdfast_tolerable_member_losses) == 0 unless on (job) holdfast_warning{code="NODE_DRAINING"}
        for: 5m
        labels: { severity: warning }
        annotations:
          incident: NO_REDUNDANCY
          summary: "{{ $labels.job }} has no redundancy: one node failure could stop resources with no failover"
          help: "holdfast status"

      - alert: HoldfastNoFencing
        expr: max by (job) (holdfast_fencing_configured) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          incident: NO_FENCING
          summary: "{{ $labels.job }} has no fencing configured: the resources of a lost node are not recovered"

      - alert: HoldfastStatusOld
        expr: holdfast_status_age_seconds > 15
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} in {{ $labels.job }} has had no update from the leader for {{ $value | humanizeDuration }}"

      - alert: HoldfastLinkDown
        expr: |
          holdfast_link_up == 0 and on (job, peer) label_replace(
            max by (job, node) (ha_cluster_pacemaker_nodes{status="online"}) == 1, "peer", "$1", "node", "(.*)"
          )
        for: 5m
        labels: { severity: warning }
        annotations:
          incident: LINK_DOWN
          summary: "{{ $labels.instance }} cannot reach {{ $labels.peer }} on link {{ $labels.link }}"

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
          summary: "disk writes on {{ $labels.instance }} take {{ $value | humanizeDuration }}: changes are slow"

      - alert: HoldfastVersionsDiffer
        expr: count by (job) (count by (job, version) (holdfast_build_info)) > 1
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "nodes in {{ $labels.job }} have been running different versions for a day: complete the upgrade"

      - alert: HoldfastAlertsGivenUp
        expr: increase(holdfast_alerts_total{result="given_up"}[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} dropped undeliverable events of alert {{ $labels.alert }}"
          help: "holdfast alert test {{ $labels.alert }}"
