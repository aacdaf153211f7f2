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
              summary: web in shop is down or degraded
              help: holdfast resource why web
      - { eval_time: 10m, alertname: HoldfastNoQuorum, exp_alerts: [] }
      - eval_time: 10m
        alertname: HoldfastLinkDown
        exp_alerts:
          - exp_labels: { severity: warning, job: shop, instance: "a:9664", peer: n2, link: "0" }
            exp_annotations: { summary: "a:9664 cannot reach n2 on link 0" }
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
