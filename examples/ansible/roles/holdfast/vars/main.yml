holdfast_node_arguments: >-
  {{ ['--node', holdfast_node_name] + holdfast_addresses | map('regex_replace', '^', '--address=') | list }}
holdfast_init_command: >-
  {{ ['holdfast', 'cluster', 'init', '--json', '--name', holdfast_cluster_name] + holdfast_node_arguments
     + (['--detection-timeout', holdfast_detection_timeout] if holdfast_detection_timeout else []) }}
