# Install as /etc/drbd.d/r0.res with mode 0600 on both nodes, with your own disk, secret, node names and addresses.
# Also add "cmd-timeout-long 0;" to the global section of /etc/drbd.d/global_common.conf.
resource r0 {
  device /dev/drbd0;
  disk /dev/vg/db;
  meta-disk internal;

  net {
    # A write is complete only when both nodes have it.
    protocol C;
    # The peers authenticate each other. Put in the output of "openssl rand -hex 16", the same on both nodes.
    cram-hmac-alg sha256;
    shared-secret "SECRET";
  }

  # A primary that loses its peer suspends I/O until the handler has made sure that the peer cannot be promoted.
  disk { fencing resource-and-stonith; }
  handlers {
    fence-peer "/usr/lib/drbd/crm-fence-peer.sh --role Promoted --timeout 31536000 --dc-timeout 31536000";
    after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh --role Promoted";
  }

  on n1 { address 192.0.2.1:7788; }
  on n2 { address 192.0.2.2:7788; }
}
