import { POSTGRES_VERSION } from '../../harness/postgres-version.ts';

/** One of Debian's services with its unchanged unit. All scripts are for a shell. */
export interface DebianService {
  /** The unit that the cluster manages. */
  readonly unit: string;
  /** The `Type=` of that unit. */
  readonly type: string;
  /** The unit that has the processes. @default `unit` */
  readonly server?: string;
  /** Units that the group needs before it. @default none */
  readonly before?: readonly string[];
  /** Makes the service accept clients from the network. @default nothing */
  readonly setUp?: string;
  /** The configuration file, and a script that damages it as `$file`. */
  readonly file: string;
  readonly damage: string;
  /** Succeeds if the service at `$ip` answers a request. */
  readonly client: string;
}

export const GARBAGE = 'echo "no such { setting" > $file';
export const curl = (target: string) => `curl --noproxy '*' -sf -m 1 http://$ip${target}`;
const dig = (query: string) => `dig +short +time=1 +tries=1 @$ip ${query} | grep '^[0-9]'`;

/** The services of the system tier: a wrapper, a forking unit, and a simple one that forbids SIGKILL. */
export const COMMON_SERVICES: readonly DebianService[] = [
  {
    unit: 'postgresql',
    type: 'oneshot',
    server: `postgresql@${POSTGRES_VERSION}-main`,
    setUp: `cd /etc/postgresql/${POSTGRES_VERSION}/main; echo "listen_addresses = '*'" >> postgresql.conf
      echo 'host all all all trust' > pg_hba.conf; echo 'local all all peer' >> pg_hba.conf`,
    file: `/etc/postgresql/${POSTGRES_VERSION}/main/postgresql.conf`,
    damage: 'echo "shared_buffers = plenty" >> $file',
    client: `/usr/lib/postgresql/${POSTGRES_VERSION}/bin/psql "host=$ip user=postgres connect_timeout=2" -c 'select 1'`,
  },
  { unit: 'nginx', type: 'forking', file: '/etc/nginx/nginx.conf', damage: GARBAGE, client: curl('/') },
];

export const FURTHER_SERVICES: readonly DebianService[] = [
  {
    unit: 'prometheus',
    type: 'simple',
    setUp: 'echo "scrape_configs: []" > /etc/prometheus/prometheus.yml',
    file: '/etc/prometheus/prometheus.yml',
    damage: GARBAGE,
    client: curl(':9090/api/v1/query?query=1'),
  },
  {
    unit: 'haproxy',
    type: 'notify',
    setUp: `printf 'frontend web\\n bind :80\\n http-request return status 200\\n' >> /etc/haproxy/haproxy.cfg`,
    file: '/etc/haproxy/haproxy.cfg',
    damage: GARBAGE,
    client: curl('/'),
  },
  { unit: 'apache2', type: 'forking', file: '/etc/apache2/apache2.conf', damage: GARBAGE, client: curl('/') },
  {
    unit: 'mariadb',
    type: 'notify',
    setUp: `echo "create user if not exists guest;" > /etc/mysql/guest.sql
      printf '[mysqld]\\nbind-address=0.0.0.0\\nskip-name-resolve\\ninit-file=/etc/mysql/guest.sql\\n' \\
        > /etc/mysql/mariadb.conf.d/99-test.cnf`,
    file: '/etc/mysql/mariadb.conf.d/99-test.cnf',
    damage: 'echo no-such-setting=1 >> $file',
    client: `mariadb --no-defaults --connect-timeout=1 -h $ip -u guest -e 'select 1'`,
  },
  {
    unit: 'redis-server',
    type: 'notify',
    setUp: `printf 'bind 0.0.0.0\\nprotected-mode no\\n' >> /etc/redis/redis.conf`,
    file: '/etc/redis/redis.conf',
    damage: GARBAGE,
    client: 'timeout 1 redis-cli -h $ip set key value | grep OK',
  },
  {
    unit: 'memcached',
    type: 'simple',
    setUp: `sed -i '/^-l /d' /etc/memcached.conf`,
    file: '/etc/memcached.conf',
    damage: 'echo --no-such-setting >> $file',
    client: 'timeout 1 /usr/share/memcached/scripts/memcached-tool $ip:11211 stats | grep uptime',
  },
  {
    unit: 'postfix',
    type: 'oneshot',
    server: 'postfix@-',
    setUp: 'postconf inet_interfaces=all inet_protocols=ipv4 smtpd_peername_lookup=no myhostname=mail.test',
    file: '/etc/postfix/main.cf',
    damage: 'echo "mail_owner = no-such-user" >> $file',
    client: `curl --noproxy '*' -s -m 1 -X NOOP smtp://$ip`,
  },
  {
    unit: 'named',
    type: 'notify',
    setUp: `echo 'options { directory "/var/cache/bind"; recursion no; dnssec-validation no; };' \\
      > /etc/bind/named.conf.options`,
    file: '/etc/bind/named.conf',
    damage: GARBAGE,
    client: dig('localhost'),
  },
  {
    unit: 'smbd',
    type: 'notify',
    file: '/etc/samba/smb.conf',
    damage: `printf '[global]\\nserver role = no such role\\n' > $file`,
    client: 'timeout 2 smbclient -N -L //$ip | grep IPC',
  },
  {
    unit: 'rsync',
    type: 'simple',
    setUp: `printf 'reverse lookup = no\\n[files]\\npath = /srv\\n' > /etc/rsyncd.conf`,
    file: '/etc/rsyncd.conf',
    // A condition of the unit then skips it.
    damage: 'rm $file',
    client: 'timeout 1 rsync rsync://$ip/ | grep files',
  },
  {
    unit: 'stayrtr',
    type: 'exec',
    setUp: `echo '{"roas": [{"prefix": "192.0.2.0/24", "maxLength": 24, "asn": 64496}]}' > /etc/roas.json
      echo 'STAYRTR_ARGS="-bind :8282 -cache /etc/roas.json -checktime=false"' > /etc/default/stayrtr`,
    file: '/etc/default/stayrtr',
    damage: 'echo STAYRTR_ARGS=-no-such-setting > $file',
    client: 'timeout 1 rtrdump -connect $ip:8282 -file /dev/stdout | grep 192.0.2.0',
  },
  {
    unit: 'avahi-daemon',
    type: 'dbus',
    before: ['avahi-daemon.socket'],
    setUp: `printf '[server]\\nhost-name=shop\\nuse-ipv6=no\\nallow-interfaces=eth2\\n' > /etc/avahi/avahi-daemon.conf`,
    file: '/etc/avahi/avahi-daemon.conf',
    damage: GARBAGE,
    client: dig('-p 5353 shop.local'),
  },
];
