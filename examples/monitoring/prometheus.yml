# One job per cluster, named after the cluster, with all its nodes as targets.
global:
  scrape_interval: 15s

rule_files: [holdfast.rules.yml]

scrape_configs:
  - job_name: shop
    static_configs:
      - targets: ["10.0.0.1:9664", "10.0.0.2:9664", "10.0.0.3:9664"]
    # For dashboards made for ha_cluster_exporter, where no node_exporter is in the same job.
    # params: { node_uname_info: ["1"] }
