# promtool test rules holdfast.rules.test.yml
rule_files: [holdfast.rules.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - { series: 'ha_cluster_corosync_quorate{job="shop",instance="a:9664"}', values: "1x20" }
      - { series: 'ha_cluster_corosync_quorate{job="shop",instance="b:9664"}', values: "0x20" }
      # The member without quorum is wrong about db, and right that nobody tells it.
      - { series: 'holdfast_resource_up{job="shop",instance="a:9664",resource="web"}', values: "1 1 0x18" }
      - { series: 'holdfast_resource_up{job="shop",instance="a:9664",resource="db"}', values: "1x20" }
      - { series: 'holdfast_resource_up{job="shop",instance="b:9664",resource="db"}', values: "0x20" }
      - { series: 'holdfast_link_up{job="shop",instance="a:9664",peer="n2",link="0"}', values: "0x20" }
      - { series: 'holdfast_link_up{job="shop",instance="a:9664",peer="n3",link="0"}', values: "0x20" }
      - {
          series: 'ha_cluster_pacemaker_nodes{job="shop",instance="a:9664",node="n2",status="online"}',
          values: "1x20",
        }
      - {
          series: 'ha_cluster_pacemaker_nodes{job="shop",instance="a:9664",node="n3",status="online"}',
          values: "0x20",
        }
    alert_rule_test:
      - { eval_time: 2m, alertname: HoldfastResourceDown, exp_alerts: [] }
      - eval_time: 4m
        alertname: HoldfastResourceDown
        exp_alerts:
          - exp_labels: { severity: critical, job: shop, resource: web }
            exp_annotations:
              incident: RESOURCE_DOWN
              summary: web in shop is down, degraded or failing repeatedly
              help: holdfast resource why web
      - { eval_time: 10m, alertname: HoldfastNoQuorum, exp_alerts: [] }
      - eval_time: 10m
        alertname: HoldfastLinkDown
        exp_alerts:
          - exp_labels: { severity: warning, job: shop, instance: "a:9664", peer: n2, link: "0" }
            exp_annotations: { incident: LINK_DOWN, summary: "a:9664 cannot reach n2 on link 0" }
  - interval: 1m
    input_series:
      - {
          series: 'holdfast_agent_duration_seconds_bucket{job="shop",instance="a",agent="x",action="monitor",le="10"}',
          values: "0x120",
        }
      - {
          series: 'holdfast_agent_duration_seconds_bucket{job="shop",instance="a",agent="x",action="monitor",le="20"}',
          values: "0+6x120",
        }
      - {
          series: 'holdfast_agent_duration_seconds_bucket{job="shop",instance="a",agent="x",action="monitor",le="+Inf"}',
          values: "0+6x120",
        }
      - {
          series: 'holdfast_agent_timeout_seconds{job="shop",instance="a",agent="x",action="monitor"}',
          values: "20x120",
        }
    alert_rule_test:
      - eval_time: 90m
        alertname: HoldfastAgentSlow
        exp_alerts:
          - exp_labels: { severity: warning, job: shop, instance: a, agent: x, action: monitor }
            exp_annotations: { summary: monitor of x on a takes more than half of its timeout }
  # The power of the whole room fails after four minutes; another job is not about a cluster.
  - interval: 1m
    input_series:
      - { series: 'up{job="shop",instance="a:9664"}', values: "1x3 0x60" }
      - { series: 'up{job="shop",instance="b:9664"}', values: "1x3 0x60" }
      - { series: 'up{job="shop",instance="a:9100"}', values: "1x60" }
      - { series: 'up{job="printers",instance="p:9100"}', values: "0x60" }
      - { series: 'holdfast_build_info{job="shop",instance="a:9664",version="1"}', values: "1x3 stale" }
      - { series: 'holdfast_build_info{job="shop",instance="b:9664",version="1"}', values: "1x3 stale" }
    alert_rule_test:
      - { eval_time: 3m, alertname: HoldfastClusterSilent, exp_alerts: [] }
      - eval_time: 30m
        alertname: HoldfastClusterSilent
        exp_alerts:
          - exp_labels: { severity: critical, job: shop }
            exp_annotations:
              summary: "no node in shop can be scraped: the whole cluster may be down"
              help: "holdfast status, on any node"
      - eval_time: 30m
        alertname: HoldfastMemberSilent
        exp_alerts:
          - exp_labels: { severity: warning, job: shop, instance: "a:9664" }
            exp_annotations: { summary: "a:9664 in shop cannot be scraped" }
          - exp_labels: { severity: warning, job: shop, instance: "b:9664" }
            exp_annotations: { summary: "b:9664 in shop cannot be scraped" }
  # n2 is lost at minute 2 and cannot be fenced until minute 12. It blocks web. Meanwhile app keeps failing and restarting.
  - interval: 1m
    input_series:
      - { series: 'up{job="shop",instance="a"}', values: "1x30" }
      - { series: 'up{job="shop",instance="b"}', values: "1 1 0x28" }
      - { series: 'holdfast_build_info{job="shop",instance="a",version="1"}', values: "1x30" }
      - { series: 'holdfast_node_info{job="shop",instance="b",node="n2"}', values: "1 1 stale" }
      - { series: 'ha_cluster_corosync_quorate{job="shop",instance="a"}', values: "1x30" }
      - {
          series: 'ha_cluster_pacemaker_nodes{job="shop",instance="a",node="n2",status="unclean"}',
          values: "0 0 1x9 0x18",
        }
      - { series: 'holdfast_resource_up{job="shop",instance="a",resource="web"}', values: "1 1 0x9 1x18" }
      - { series: 'holdfast_resource_up{job="shop",instance="a",resource="app"}', values: "1x30" }
      - {
          series: 'holdfast_incidents_open{job="shop",instance="a",code="FENCING_FAILED",severity="critical"}',
          values: "_ _ 1x9 stale",
        }
      - {
          series: 'holdfast_incident_nodes{job="shop",instance="a",code="FENCING_FAILED",node="n2"}',
          values: "_ _ 1x9 stale",
        }
      - {
          series: 'holdfast_incident_resources{job="shop",instance="a",code="FENCING_FAILED",resource="web"}',
          values: "_ _ 1x9 stale",
        }
      - {
          series: 'holdfast_incident_resources{job="shop",instance="a",code="RESOURCE_DOWN",resource="app"}',
          values: "1x11 stale",
        }
      - {
          series: 'holdfast_incident_nodes{job="shop",instance="a",code="NODE_DOWN",node="n2"}',
          values: "_x12 1x18",
        }
      - { series: 'holdfast_tolerable_member_losses{job="shop",instance="a"}', values: "1x11 0x18" }
    alert_rule_test:
      - eval_time: 10m
        alertname: HoldfastMemberUnclean
        exp_alerts:
          - exp_labels: { severity: critical, job: shop, node: n2 }
            exp_annotations:
              incident: FENCING_FAILED
              summary: "n2 in shop is lost and has not been fenced: its resources stay blocked"
              help: holdfast node fence n2
      - eval_time: 10m
        alertname: HoldfastResourceDown
        exp_alerts:
          - exp_labels: { severity: critical, job: shop, resource: app }
            exp_annotations:
              incident: RESOURCE_DOWN
              summary: app in shop is down, degraded or failing repeatedly
              help: holdfast resource why app
      - { eval_time: 10m, alertname: HoldfastNodeDown, exp_alerts: [] }
      - { eval_time: 10m, alertname: HoldfastOtherIncident, exp_alerts: [] }
      - { eval_time: 10m, alertname: HoldfastMemberSilent, exp_alerts: [] }
      - eval_time: 20m
        alertname: HoldfastNodeDown
        exp_alerts:
          - exp_labels: { severity: warning, job: shop, node: n2 }
            exp_annotations: { incident: NODE_DOWN, summary: n2 in shop is down, help: holdfast status }
      - eval_time: 20m
        alertname: HoldfastNoRedundancy
        exp_alerts:
          - exp_labels: { severity: warning, job: shop }
            exp_annotations:
              incident: NO_REDUNDANCY
              summary: "shop has no redundancy: one node failure could stop resources with no failover"
              help: holdfast status
      - { eval_time: 20m, alertname: HoldfastMemberUnclean, exp_alerts: [] }
      - { eval_time: 20m, alertname: HoldfastResourceDown, exp_alerts: [] }
      - { eval_time: 20m, alertname: HoldfastMemberSilent, exp_alerts: [] }
  # A recipient is unreachable. Its messages are still queued, so none has been dropped.
  - interval: 1m
    input_series:
      - { series: 'ha_cluster_corosync_quorate{job="shop",instance="a"}', values: "1x10" }
      - {
          series: 'holdfast_incidents_open{job="shop",instance="a",code="ALERT_UNDELIVERED",severity="warning"}',
          values: "1x10",
        }
    alert_rule_test:
      - eval_time: 2m
        alertname: HoldfastOtherIncident
        exp_alerts:
          - exp_labels: { severity: warning, job: shop, code: ALERT_UNDELIVERED }
            exp_annotations:
              { summary: "shop has an open incident: ALERT_UNDELIVERED", help: holdfast status }
  # Two nodes report the same incidents. Quorum is lost at minute 11.
  - interval: 1m
    input_series:
      - { series: 'ha_cluster_corosync_quorate{job="shop",instance="a"}', values: "1x10 0x10" }
      - { series: 'ha_cluster_corosync_quorate{job="shop",instance="b"}', values: "1x10 0x10" }
      - {
          series: 'holdfast_incidents_open{job="shop",instance="a",code="MAINTENANCE_LEFT_ON",severity="warning"}',
          values: "1x20",
        }
      - {
          series: 'holdfast_incidents_open{job="shop",instance="a",code="EARLY_WARNING",severity="warning"}',
          values: "1x20",
        }
      - {
          series: 'holdfast_incidents_open{job="shop",instance="b",code="EARLY_WARNING",severity="warning"}',
          values: "1x20",
        }
      - { series: 'holdfast_resource_up{job="shop",instance="a",resource="web"}', values: "1x20" }
      - {
          series: 'ha_cluster_pacemaker_fail_count{job="shop",instance="a",node="n1",resource="web"}',
          values: "2x20",
        }
      - {
          series: 'ha_cluster_pacemaker_fail_count{job="shop",instance="a",node="n2",resource="web"}',
          values: "3x20",
        }
      - {
          series: 'ha_cluster_pacemaker_migration_threshold{job="shop",instance="a",node="n1",resource="web"}',
          values: "3x20",
        }
      - {
          series: 'ha_cluster_pacemaker_migration_threshold{job="shop",instance="a",node="n2",resource="web"}',
          values: "3x20",
        }
    alert_rule_test:
      - eval_time: 8m
        alertname: HoldfastMaintenanceLeftOn
        exp_alerts:
          - exp_labels: { severity: warning, job: shop }
            exp_annotations:
              incident: MAINTENANCE_LEFT_ON
              summary: "maintenance mode was left on in shop: the affected resources are not monitored or recovered"
              help: holdfast status
      - eval_time: 8m
        alertname: HoldfastOtherIncident
        exp_alerts:
          - exp_labels: { severity: warning, job: shop, code: EARLY_WARNING }
            exp_annotations: { summary: "shop has an open incident: EARLY_WARNING", help: holdfast status }
      - eval_time: 8m
        alertname: HoldfastFailCountReached
        exp_alerts:
          - exp_labels: { severity: warning, job: shop, resource: web, node: n2 }
            exp_annotations:
              summary: web in shop is running, but has failed too often to run on n2
              help: holdfast resource cleanup web
      - { eval_time: 11m, alertname: HoldfastNoQuorum, exp_alerts: [] }
      - eval_time: 12m
        alertname: HoldfastNoQuorum
        exp_alerts:
          - exp_labels: { severity: critical, job: shop }
            exp_annotations:
              incident: NO_QUORUM
              summary: "shop has no quorum: no resources are started or recovered"
              help: holdfast status
