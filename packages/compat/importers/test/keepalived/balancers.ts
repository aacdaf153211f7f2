import type { Sample } from './configurations.ts';

/** Realistic load balancer configurations. keepalived itself accepts each of these files. */

const vrrp = (state: string, priority: number, addresses: string, more = ''): string => `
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
        ${addresses}
    }${more}
}
`;
/** keepalived requires a setting for the user that runs scripts. */
const SECURE = 'global_defs {\n    enable_script_security\n    script_user root\n}\n';
const secure = (hosts: Readonly<Record<string, string>>, more = ''): Record<string, string> =>
  Object.fromEntries(Object.entries(hosts).map(([name, text]) => [name, SECURE + more + text]));
const pair = (addresses: string, rest: string, more = ''): Record<string, string> => ({
  lb1: vrrp('MASTER', 100, addresses, more) + rest,
  lb2: vrrp('BACKUP', 90, addresses, more) + rest,
});
const tcp = 'TCP_CHECK {\n            connect_timeout 3\n        }';
const real = (ip: string, port: number, check = tcp, weight = 1): string =>
  `    real_server ${ip} ${port} {\n        weight ${weight}\n        ${check}\n    }\n`;

const CHECK_API =
  'vrrp_script chk_api {\n    script "/usr/bin/test -e /etc/kubernetes"\n    interval 3\n    fall 2\n}\n';

export const BALANCERS: readonly Sample[] = [
  {
    title: 'direct routing in front of two web servers, as in most tutorials',
    hosts: pair(
      '192.168.1.100',
      `virtual_server 192.168.1.100 80 {
    delay_loop 6
    lb_algo wlc
    lb_kind DR
    persistence_timeout 50
    protocol TCP
${real('192.168.1.11', 80)}${real('192.168.1.12', 80, tcp, 3)}}
`,
    ),
    says: [
      'clone pool-192.168.1.100-80-everywhere pool-192.168.1.100-80',
      'servers="192.168.1.11:80 192.168.1.12:80*3" sticky=50s check=tcp check_interval=6s check_timeout=3s',
      'order pool-192.168.1.100-80-first Mandatory: pool-192.168.1.100-80-everywhere VI_1',
    ],
    tells: ['changed lb_algo wlc', 'changed lb_kind DR', 'changed weight 3', 'changed TCP_CHECK'],
  },
  {
    title: 'HTTP checks with a digest, a sorry server and a quorum',
    hosts: secure(
      pair(
        '10.0.0.100/24 dev eth0',
        `virtual_server 10.0.0.100 80 {
    delay_loop 10
    lb_algo rr
    lb_kind NAT
    protocol TCP
    quorum 2
    hysteresis 1
    quorum_down "/usr/bin/true down"
    sorry_server 10.0.0.9 8080
${['10.0.0.11', '10.0.0.12']
  .map((ip) =>
    real(
      ip,
      8000,
      `HTTP_GET {
            url {
              path /health?full=1
              digest 640205b7b0fc66c1ea91c463fac6334d
            }
            url {
              path /other
              status_code 200
            }
            connect_timeout 2
            retry 3
            delay_before_retry 2
        }`,
    ),
  )
  .join('')}}
`,
      ),
    ),
    says: [
      'check=http check_ask="/health?full=1" check_status=200-299 check_interval=10s check_timeout=2s rise=1 fall=4',
      'masquerade=false sorry_server="10.0.0.9:8080" minimum_weight=2',
    ],
    tells: [
      'dropped digest 640205b7b0fc66c1ea91c463fac6334d',
      'dropped url',
      'dropped hysteresis 1',
      'dropped quorum_down /usr/bin/true',
      'changed sorry_server 10.0.0.9 8080',
    ],
  },
  {
    title: 'the Kubernetes API, with a tracked script for the address and an HTTPS check for the servers',
    hosts: secure(
      pair(
        '10.1.0.5',
        `virtual_server 10.1.0.5 6443 {
    delay_loop 3
    lvs_sched rr
    lvs_method NAT
    protocol TCP
    virtualhost kubernetes.default
${real('10.1.0.11', 6443, 'SSL_GET {\n url {\n path /readyz\n status_code 200 401\n }\n }')}}
`,
        '\n    track_script {\n        chk_api\n    }',
      ),
      CHECK_API,
    ),
    says: [
      'check=https check_ask="/readyz" check_status="200 401" check_host=kubernetes.default',
      'port=6443',
    ],
    tells: ['kept chk_api', 'changed virtualhost kubernetes.default'],
  },
  {
    title: 'a check script for each database that receives its server as an argument',
    hosts: secure(
      pair(
        '10.0.0.60/24',
        `virtual_server 10.0.0.60 3306 {
    delay_loop 5
    lb_algo sh
    lb_kind NAT
    protocol TCP
    inhibit_on_failure
${['10.0.0.61', '10.0.0.62']
  .map((ip) => real(ip, 3306, `MISC_CHECK {\n misc_path "/usr/bin/test ${ip} = ${ip}"\n misc_timeout 4\n }`))
  .join('')}}
`,
      ),
    ),
    says: [
      'method=source-hash',
      /-- \/usr\/bin\/test \\"\$POOL_SERVER\\" = \\"\$POOL_SERVER\\"" check_interval=5s check_timeout=4s rise=1 fall=1/,
    ],
    tells: ['changed inhibit_on_failure', 'changed MISC_CHECK', 'changed lb_algo sh'],
  },
  {
    title: 'a name server over UDP and TCP',
    hosts: pair(
      '10.0.0.53',
      ['UDP', 'TCP']
        .map(
          (protocol) => `virtual_server 10.0.0.53 53 {
    delay_loop 6
    lb_algo rr
    lb_kind NAT
    protocol ${protocol}
${real('10.0.0.54', 53, 'DNS_CHECK {\n type A\n name example.com\n }')}}
`,
        )
        .join(''),
    ),
    says: [
      'pool-10.0.0.53-53-udp ocf:holdfast:pool params ip=10.0.0.53 port=53 protocol=udp',
      'check=dns check_ask=example.com',
      'colocation VI_1-with-pool-10.0.0.53-53 inf:',
    ],
    tells: ['changed type A'],
  },
  {
    title: 'a virtual server group with an address range and a firewall mark',
    hosts: pair(
      '10.0.0.70\n        10.0.0.71\n        10.0.0.72',
      `virtual_server_group WEB {
    10.0.0.70-72 80
    10.0.0.70 443
    fwmark 7
}
virtual_server group WEB {
    delay_loop 6
    lb_algo wrr
    lb_kind NAT
    protocol TCP
${real('10.0.0.75', 80)}}
`,
    ),
    says: [
      'addresses="10.0.0.70/32 dev eth0; 10.0.0.71/32 dev eth0; 10.0.0.72/32 dev eth0"',
      'params ip=10.0.0.72 port=80',
      'params ip=10.0.0.70 port=443',
    ],
    tells: ['changed 10.0.0.70-72 80', 'dropped fwmark 7', 'changed virtual_server group WEB'],
  },
  {
    title: 'a virtual server defined only by a firewall mark',
    hosts: pair(
      '10.0.0.80',
      `virtual_server fwmark 1 {
    delay_loop 6
    lb_algo rr
    lb_kind DR
${real('10.0.0.81', 0, 'PING_CHECK {\n }')}}
`,
    ),
    says: ['primitive VI_1 ocf:holdfast:addresses'],
    tells: ['dropped virtual_server fwmark 1'],
  },
  {
    title: 'IPv6, with tabs and Windows line endings',
    hosts: Object.fromEntries(
      Object.entries(
        pair(
          'fd00::100/64',
          `virtual_server fd00::100 80 {
\tdelay_loop 15
\tlb_algo rr
\tlb_kind NAT
\tprotocol TCP
\treal_server fd00::11 8080 {
\t\tTCP_CHECK {
\t\t}
\t}
}
`,
        ),
      ).map(([name, text]) => [
        name,
        // VRRP has no password authentication for IPv6.
        text.replace(/ +authentication \{[^}]*\}\n/, '').replaceAll('\n', '\r\n'),
      ]),
    ),
    says: ['servers="[fd00::11]:8080"', 'check_interval=15s check_timeout=5s', 'primitive pool-fd00.100-80 '],
  },
  {
    title: 'mail relays, one of which has a different health check',
    hosts: pair(
      '10.0.0.25',
      `virtual_server 10.0.0.25 25 {
    delay_loop 30
    lb_algo wlc
    lb_kind NAT
    protocol TCP
    persistence_timeout
${real('10.0.0.26', 25, 'SMTP_CHECK {\n connect_timeout 4\n helo_name lb.example.com\n }')}${real('10.0.0.27', 25, 'PING_CHECK {\n }')}}
`,
    ),
    says: ['sticky=360s', 'check=tcp'],
    tells: ['changed SMTP_CHECK', 'changed real_server 10.0.0.27 25'],
  },
  {
    title: 'real servers from a list, one of them with weight 0 and a notify script',
    hosts: secure(
      pair(
        '10.0.0.90',
        `$PORT=9000
virtual_server 10.0.0.90 9000 {
    delay_loop 2
    lb_algo lc
    lb_kind NAT
    protocol TCP
    alpha
    omega
    ~LST(N, 91, 92) real_server 10.0.0.\${N} \${PORT} { TCP_CHECK { connect_port 9001 } }
    real_server 10.0.0.93 9000 {
        weight 0
        notify_up "/usr/bin/true up"
        uthreshold 100
        TCP_CHECK {
        }
    }
}
`,
      ),
    ),
    says: ['servers="10.0.0.91:9000 10.0.0.92:9000 10.0.0.93:9000*0"'],
    tells: [
      'changed alpha',
      'dropped notify_up /usr/bin/true',
      'dropped uthreshold 100',
      'changed TCP_CHECK',
    ],
  },
  {
    title: 'a director with its own address and no VRRP',
    hosts: {
      lb1: `global_defs {
    router_id LVS_MAIN
    lvs_flush
}
virtual_server 172.16.0.2 8443 {
    delay_loop 20
    lb_algo rr
    lb_kind TUN
    protocol TCP
${real('172.16.0.11', 8443, 'TCP_CHECK {\n retry 2\n }')}}
`,
    },
    says: ['clone pool-172.16.0.2-8443-everywhere', 'fall=3'],
    tells: ['dropped lvs_flush', 'changed lb_kind TUN'],
  },
  {
    title: 'a director with a preemption delay, a tracked interface and a tracked process',
    hosts: {
      lb1: `vrrp_track_process haproxy {
    process haproxy
    weight 0
}
${vrrp('BACKUP', 150, '10.0.0.99/24', '\n    preempt_delay 300\n    track_interface {\n        eth1\n    }\n    track_process {\n        haproxy\n    }')}`,
      lb2: vrrp('BACKUP', 100, '10.0.0.99/24', '\n    preempt_delay 60'),
    },
    says: [
      'params rule #uname eq lb1 preempt_delay=300s',
      'params rule #uname eq lb2 preempt_delay=60s',
      'track="interface eth0; interface eth1; script check-process-haproxy"',
    ],
    tells: ['changed preempt_delay 300'],
  },
];
