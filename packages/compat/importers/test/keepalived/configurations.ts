/** A realistic keepalived configuration: the file of each host, and the expected results of importing them. */
export interface Sample {
  readonly title: string;
  readonly hosts: Readonly<Record<string, string>>;
  /** Fragments that the printed configuration must contain. */
  readonly says: readonly (string | RegExp)[];
  /** Lines that the import report must contain, as `OUTCOME SUBJECT`. */
  readonly tells?: readonly string[];
}

const instance = (state: string, priority: number, more = '', address = '192.168.1.100/24'): string => `
vrrp_instance VI_1 {
    state ${state}
    interface eth0
    virtual_router_id 51
    priority ${priority}
    advert_int 1
    authentication {
        auth_type PASS
        auth_pass 1111
    }
    virtual_ipaddress {
        ${address}
    }${more}
}
`;

const HAPROXY_CHECK = `
vrrp_script chk_haproxy {
    script "killall -0 haproxy"   # cheaper than pidof
    interval 2
    weight 2
}
`;
const TRACKED = `
    track_script {
        chk_haproxy
    }`;

export const SAMPLES: readonly Sample[] = [
  {
    title: 'a pair with one address',
    hosts: { n1: instance('MASTER', 101), n2: instance('BACKUP', 100) },
    says: [
      'primitive VI_1 ocf:holdfast:addresses',
      'name=VI_1 addresses="192.168.1.100/24 dev eth0"',
      'holds=VI_1 ',
      'location VI_1-on-n1 VI_1 101: n1',
      'location VI_1-on-n2 VI_1 100: n2',
      'resource-stickiness=0',
    ],
    tells: ['kept priority 101', 'changed authentication', 'dropped state MASTER'],
  },
  {
    title: 'an address for HAProxy, with a weighted check',
    hosts: {
      n1: `global_defs {\n  router_id LVS_1\n}\n${HAPROXY_CHECK}${instance('MASTER', 101, TRACKED)}`,
      n2: `${HAPROXY_CHECK}${instance('BACKUP', 100, TRACKED)}`,
    },
    says: [
      'command="killall -0 haproxy" secure=false interval=2s timeout=2s',
      'script check-chk_haproxy weight 2',
    ],
    tells: ['kept vrrp_script chk_haproxy', 'dropped router_id LVS_1'],
  },
  {
    title: 'a tracked script that releases the address after three failures',
    hosts: {
      n1: `vrrp_script check {\n script /usr/local/bin/check.sh\n interval 5\n timeout 3\n fall 3\n rise 2\n user nobody\n}
${instance('BACKUP', 150, '\n track_script { check }\n nopreempt')}`,
      n2: instance('BACKUP', 100, '\n nopreempt'),
    },
    says: [
      'command="/usr/local/bin/check.sh" user=nobody secure=false interval=5s timeout=3s rise=2 fall=3',
      'rule #uname eq n1 priority=150 track="interface eth0; script check-check"',
      'rule #uname eq n2 priority=100 track="interface eth0"',
      'check-check-clone rule -inf: #uname ne n1\n',
      'resource-stickiness=INFINITY',
    ],
    tells: ['kept nopreempt', 'kept rise 2'],
  },
  {
    title: 'an untracked script and unused mail settings',
    hosts: {
      n1: `! Configuration File for keepalived
global_defs {
   notification_email {
     root@example.com
   }
   notification_email_from keepalived@example.com
   smtp_server 127.0.0.1
   smtp_connect_timeout 30
   enable_script_security 0
}
${HAPROXY_CHECK}${instance('MASTER', 100)}`,
    },
    says: ['primitive VI_1'],
    tells: [
      'dropped vrrp_script chk_haproxy',
      'changed enable_script_security 0',
      'dropped smtp_server 127.0.0.1',
    ],
  },
  {
    title: 'internal and external addresses in a sync group, with notify scripts and mail',
    hosts: {
      fw1: `global_defs {
  notification_email { ops@example.com }
  notification_email_from fw@example.com
  smtp_server mail.example.com 25
}
vrrp_sync_group VG1 {
  group {
    inside
    outside
  }
  notify_master "/etc/fw/master.sh now"
  notify_backup /etc/fw/backup.sh
  smtp_alert
}
vrrp_instance inside {
  interface eth1
  virtual_router_id 10
  priority 150
  virtual_ipaddress { 10.0.0.1/24 }
}
vrrp_instance outside {
  interface eth0
  virtual_router_id 11
  priority 150
  virtual_ipaddress { 203.0.113.1/29 dev eth0 label eth0:1 }
  virtual_routes {
    0.0.0.0/0 via 203.0.113.6 dev eth0
    blackhole 10.9.0.0/16
  }
}`,
    },
    says: [
      'name=VG1 addresses="10.0.0.1/24 dev eth1; 203.0.113.1/29 dev eth0 label eth0:1" routes=',
      'notify_master="/etc/fw/master.sh now" secure=false notify_backup="/etc/fw/backup.sh"',
      'routes="0.0.0.0/0 via 203.0.113.6 dev eth0; blackhole 10.9.0.0/16"',
      /alert keepalived-mail mail.*server="mail.example.com:25".*to "ops@example.com"/s,
    ],
    tells: ['kept blackhole 10.9.0.0/16', 'kept vrrp_sync_group VG1'],
  },
  {
    title: 'one file for all hosts, with conditions on the host name',
    hosts: Object.fromEntries(
      ['a', 'b', 'c'].map((name) => [
        name,
        `$VIP=10.1.1.1
@a $PRIO=200
@b $PRIO=150
@^a @^b $PRIO=100
vrrp_instance shared {
  interface eth0
  virtual_router_id 7
  priority \${PRIO}
  @a unicast_src_ip 10.1.1.11
  unicast_peer {
    @^a 10.1.1.11
    @^b 10.1.1.12
  }
  virtual_ipaddress {
    \${VIP}/24
  }
}`,
      ]),
    ),
    says: ['shared 200: a', 'shared 150: b', 'shared 100: c', 'addresses="10.1.1.1/24 '],
    tells: ['dropped unicast_peer'],
  },
  {
    title: 'two hosts that back each other up',
    hosts: {
      n1: `${instance('MASTER', 150)}${instance('BACKUP', 100, '', '192.168.1.101').replace('VI_1', 'VI_2').replace('51', '52')}`,
      n2: `${instance('BACKUP', 100)}${instance('MASTER', 150, '', '192.168.1.101').replace('VI_1', 'VI_2').replace('51', '52')}`,
    },
    says: ['VI_1 150: n1', 'VI_1 100: n2', 'VI_2 100: n1', 'VI_2 150: n2', '192.168.1.101/32'],
  },
  {
    title: 'an address sequence, IPv6 alongside IPv4, and differing interface names',
    hosts: {
      n1: `vrrp_instance many {
  interface eth0
  virtual_router_id 5
  virtual_ipaddress {
    ~SEQ(N, 10, 12) 10.0.0.\${N}/24
  }
  virtual_ipaddress_excluded {
    fd00::1:1/64
  }
  track_interface { eth1 eth2 weight -20 }
  preempt_delay 300
}`,
      n2: `vrrp_instance many {
  interface ens3
  virtual_router_id 5
  virtual_ipaddress {
    ~LST(N, 10, 11, 12) 10.0.0.\${N}/24
  }
}`,
    },
    says: [
      'eq n1 addresses="10.0.0.10/24 dev eth0; 10.0.0.11/24 dev eth0; 10.0.0.12/24 dev eth0; fd00::1:1/64 dev eth0"',
      'eq n2 addresses="10.0.0.10/24 dev ens3; 10.0.0.11/24 dev ens3; 10.0.0.12/24 dev ens3"',
    ],
    tells: [
      'kept 10.0.0.11/24',
      'changed fd00::1:1/64',
      'changed preempt_delay 300',
      'changed eth1 eth2 weight -20',
    ],
  },
  {
    title: 'a balancer with real servers',
    hosts: {
      lb1: `${instance('MASTER', 100)}
virtual_server 192.168.1.100 80{
    delay_loop 6
    lb_algo loadbalance
    lb_kind NAT
    nat_mask 255.255.255.0
    protocol TCP
    real_server 192.168.1.11 80 {
        weight 1
        TCP_CHECK {
            connect_timeout 3
            nb_get_retry 3
        }
    }
}`,
    },
    says: [
      'ip=192.168.1.100 port=80 servers="192.168.1.11:80" masquerade=false check=tcp',
      'colocation VI_1-with-pool-192.168.1.100-80 inf: VI_1 pool-192.168.1.100-80-everywhere',
    ],
    tells: [
      'changed virtual_server 192.168.1.100 80',
      'dropped lb_algo loadbalance',
      'dropped nat_mask 255.255.255.0',
    ],
  },
  {
    title: 'a tracked process, tabs and Windows line endings',
    hosts: {
      n1: `vrrp_track_process nginx {\r\n\tprocess /usr/sbin/nginx\r\n\tweight 0\r\n}\r\n${instance('BACKUP', 90, '\n\ttrack_process {\n\t\tnginx\n\t}')}`,
    },
    says: ['pgrep -c -x nginx', 'script check-process-nginx"'],
  },
  {
    title: 'checks with the same name, reversed checks, and names with shell metacharacters',
    hosts: {
      n1: `vrrp_script web {
    script "/bin/true"
    weight 5 reverse
}
vrrp_track_process web {
    process "/opt/web server"
}
vrrp_track_process old {
    process old.bin
    quorum_max 0
    weight 0
    param_match initial
}
${instance('BACKUP', 90, '\n track_script {\n web\n }\n track_process {\n web\n old\n }\n track_interface {\n $(id)\n }')}`,
    },
    says: [
      'interface $(id); script check-web weight 5 reverse; script check-process-web weight 1;',
      /pgrep -c -x \S+web server/,
      /pgrep -c -f \S+\^old\\\.bin\S+ test \$n -ge 0 && test \$n -le 0/,
    ],
    tells: ['changed quorum_max 0', 'changed param_match initial'],
  },
  {
    title: 'a generic notify script, a script user, an unusual name and a virtual MAC address',
    hosts: {
      n1: `global_defs {
    script_user keepalived_script
    vrrp_garp_master_refresh 60
    router_id "n1 # first"
}
vrrp_instance "51 web/db" {
    interface bond0.12
    use_vmac
    virtual_router_id 51
    priority 255
    notify "/usr/local/bin/notify.sh --log"
    notify_stop "/usr/local/bin/bye.sh 1111" root
    virtual_ipaddress { 10.12.0.1/16 brd 10.12.255.255 }
}`,
    },
    says: [
      'primitive vrrp-51-web-db ',
      'name="51 web/db"',
      'notify="/usr/local/bin/notify.sh --log" notify_user=keepalived_script',
      'notify_stop_user=root',
    ],
    tells: [
      'changed 10.12.0.1/16 brd 10.12.255.255',
      'dropped use_vmac',
      'dropped router_id n1 # first',
      'changed notify_stop /usr/local/bin/bye.sh',
    ],
  },
  {
    title: 'a multi-line template that is used twice',
    hosts: {
      n1: `$INSTANCE= \\
vrrp_instance VI_\${NUM} { \\
    interface eth0.\${NUM}   # its own network \\
    virtual_router_id \${NUM} \\
    @n1 priority 130 \\
    @n2 priority 120 \\
    virtual_ipaddress { \\
        10.0.\${NUM}.254/24 \\
    } \\
}
$NUM=1
$INSTANCE
$NUM=2
$INSTANCE
`,
    },
    says: ['10.0.1.254/24 dev eth0.1', '10.0.2.254/24 dev eth0.2', 'VI_2 130: n1'],
  },
];
