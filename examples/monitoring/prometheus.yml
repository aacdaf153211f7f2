# One job per cluster, named after the cluster, with all its nodes as targets.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [holdfast.rules.yml]

scrape_configs:
  - job_name: shop
    static_configs:
      - targets: ["10.0.0.1:9664", "10.0.0.2:9664", "10.0.0.3:9664"]
    # Uncomment to use ha_cluster_exporter dashboards if this job has no node_exporter.
    # params: { node_uname_info: ["1"] }
