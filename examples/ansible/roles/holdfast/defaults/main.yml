# All hosts of the cluster, also those that --limit excludes from the run.
holdfast_hosts: "{{ groups['holdfast'] }}"
holdfast_cluster_name: holdfast

# Path of the Debian package on the control node. Empty if Holdfast is installed in another way.
holdfast_package: ""

holdfast_node_name: "{{ inventory_hostname_short }}"
# This node's address on each cluster network. Empty to let Holdfast choose.
holdfast_addresses: []
# For example 3s. Empty for Holdfast's default.
holdfast_detection_timeout: ""

# The text of the whole configuration. Empty to leave the configuration alone.
holdfast_configuration: ""
# The consent that deletion-protection requires. Give it for one run: -e holdfast_allow_deletion=true
holdfast_allow_deletion: false
