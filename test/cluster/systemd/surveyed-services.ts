import { POSTGRES_VERSION } from '../../harness/postgres-version.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { COMMON_SERVICES, curl, type DebianService, FURTHER_SERVICES, GARBAGE } from './debian-services.ts';

/** One of Debian's services, set up to run beside all the others behind an address and a mount. */
export interface SurveyedService
  extends Pick<DebianService, 'unit' | 'setUp' | 'file' | 'damage' | 'client'> {
  /** The server's program. */
  readonly program: string;
  /** A file that its configuration names. @default none */
  readonly named?: string;
  /** Debian's agent for it, with the parameters without which it does not start on Debian. @default none */
  readonly agent?: string;
}

export const MOUNT_POINT = '/srv/site';

const POSTGRES = `/usr/lib/postgresql/${POSTGRES_VERSION}/bin`;
const CLUSTER = `${POSTGRES_VERSION}/main`;
const page = (port: number) => `curl --noproxy '*' -skf -m 2 https://$ip:${port}/`;
/** Writes a key with its certificate into one file. */
const certificate = (file: string) =>
  `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=shop \\
    -keyout ${file} -out /root/crt
  cat /root/crt >> ${file}`;

/** What differs from `debian-services.ts`. The `setUp` runs after the one there. */
const RECIPES: Readonly<Record<string, Partial<SurveyedService> & Pick<SurveyedService, 'program'>>> = {
  nginx: {
    program: '/usr/sbin/nginx',
    agent: 'ocf:heartbeat:nginx',
    named: '/etc/ssl/nginx.pem',
    setUp: `${certificate('/etc/ssl/nginx.pem')}
      echo 'server { listen ${VIRTUAL_IP}:443 ssl; root ${MOUNT_POINT}/www; ssl_certificate /etc/ssl/nginx.pem;
        ssl_certificate_key /etc/ssl/nginx.pem; }' > /etc/nginx/sites-available/default`,
    client: page(443),
  },
  apache2: {
    program: '/usr/sbin/apache2',
    agent: 'ocf:heartbeat:apache',
    named: '/etc/ssl/apache.pem',
    setUp: `${certificate('/etc/ssl/apache.pem')}; a2enmod ssl; echo 'Listen 80' > /etc/apache2/ports.conf
      printf '%s\\n' 'Listen ${VIRTUAL_IP}:8443' '<VirtualHost *:8443>' \\
        'DocumentRoot ${MOUNT_POINT}/www' 'SSLEngine on' \\
        'SSLCertificateFile /etc/ssl/apache.pem' '<Location />' 'Require all granted' '</Location>' '</VirtualHost>' \\
        > /etc/apache2/sites-enabled/shop.conf`,
    client: page(8443),
  },
  haproxy: {
    program: '/usr/sbin/haproxy',
    agent:
      'ocf:heartbeat:anything params binfile=/usr/sbin/haproxy cmdline_options="-db -f /etc/haproxy/haproxy.cfg"',
    named: '/etc/ssl/haproxy.pem',
    setUp: `${certificate('/etc/ssl/haproxy.pem')}
      sed -i 's|bind :80|bind ${VIRTUAL_IP}:9443 ssl crt /etc/ssl/haproxy.pem|' /etc/haproxy/haproxy.cfg`,
    client: page(9443),
  },
  postgresql: {
    program: `${POSTGRES}/postgres`,
    agent: `ocf:heartbeat:pgsql params pgctl=${POSTGRES}/pg_ctl pgdata=/var/lib/postgresql/${CLUSTER} \\
      config=/etc/postgresql/${CLUSTER}/postgresql.conf socketdir=/var/run/postgresql`,
    named: '/etc/ssl/postgres.pem',
    setUp: `${certificate('/etc/ssl/postgres.pem')}; chown postgres /etc/ssl/postgres.pem
      printf "%s\\n" "ssl = on" "ssl_cert_file = '/etc/ssl/postgres.pem'" "ssl_key_file = '/etc/ssl/postgres.pem'" \\
        >> /etc/postgresql/${CLUSTER}/postgresql.conf`,
  },
  mariadb: {
    program: '/usr/sbin/mariadbd',
    agent: 'ocf:heartbeat:mysql',
    named: '/etc/mysql/guest.sql',
    setUp: 'install -d -o mysql /var/log/mysql',
  },
  'redis-server': {
    program: '/usr/bin/redis-check-rdb',
    agent: 'ocf:heartbeat:redis',
    named: '/etc/redis/users.acl',
    setUp: `echo 'user default on nopass ~* &* +@all' > /etc/redis/users.acl
      echo 'aclfile /etc/redis/users.acl' >> /etc/redis/redis.conf`,
  },
  postfix: {
    program: '/usr/lib/postfix/sbin/master',
    agent: 'ocf:heartbeat:postfix',
    setUp: `postconf inet_interfaces=${VIRTUAL_IP}`,
  },
  named: {
    program: '/usr/sbin/named',
    agent: 'ocf:heartbeat:named params named_user=bind',
    named: '/etc/bind/db.local',
  },
  rsync: {
    program: '/usr/bin/rsync',
    agent: 'ocf:heartbeat:rsyncd',
    setUp: `sed -i -e '1i pid file = /run/rsyncd.pid' -e 's|/srv|${MOUNT_POINT}|' /etc/rsyncd.conf`,
  },
  prometheus: {
    program: '/usr/bin/prometheus',
    named: '/etc/prometheus/rules.yml',
    setUp: `echo 'groups: []' > /etc/prometheus/rules.yml
      echo 'rule_files: [/etc/prometheus/rules.yml]' >> /etc/prometheus/prometheus.yml`,
  },
  memcached: { program: '/usr/bin/memcached' },
  smbd: { program: '/usr/sbin/smbd' },
  stayrtr: { program: '/usr/bin/stayrtr', named: '/etc/roas.json' },
  'avahi-daemon': { program: '/usr/sbin/avahi-daemon' },
};

/** The services that no other test runs. */
const OWN_SERVICES: readonly SurveyedService[] = [
  {
    unit: 'pgbouncer',
    program: '/usr/sbin/pgbouncer',
    named: '/etc/pgbouncer/userlist.txt',
    setUp: `echo '"postgres" ""' > /etc/pgbouncer/userlist.txt
      printf '%s\\n' 'listen_addr = ${VIRTUAL_IP}' 'auth_type = trust' 'admin_users = postgres' \\
        >> /etc/pgbouncer/pgbouncer.ini`,
    file: '/etc/pgbouncer/pgbouncer.ini',
    damage: GARBAGE,
    client: `${POSTGRES}/psql "host=$ip port=6432 user=postgres dbname=pgbouncer connect_timeout=2" -c 'show version'`,
  },
  {
    unit: 'prometheus-alertmanager',
    program: '/usr/bin/prometheus-alertmanager',
    setUp: 'echo ARGS=--cluster.listen-address= > /etc/default/prometheus-alertmanager',
    file: '/etc/prometheus/alertmanager.yml',
    damage: GARBAGE,
    client: curl(':9093/api/v2/status'),
  },
  {
    unit: 'ssh',
    program: '/usr/sbin/sshd',
    named: '/etc/ssh/shop_key',
    setUp: `ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/shop_key
      printf '%s\\n' 'ListenAddress ${VIRTUAL_IP}' 'HostKey /etc/ssh/shop_key' > /etc/ssh/sshd_config.d/shop.conf`,
    file: '/etc/ssh/sshd_config',
    damage: GARBAGE,
    client: 'ssh-keyscan -T 2 -t ed25519 $ip | grep ssh-ed25519',
  },
  {
    unit: 'etcd',
    program: '/usr/bin/etcd',
    setUp: `printf 'ETCD_%s_CLIENT_URLS=http://${VIRTUAL_IP}:2379\\n' LISTEN ADVERTISE >> /etc/default/etcd`,
    file: '/etc/default/etcd',
    damage: 'echo DAEMON_ARGS=--no-such-setting >> $file',
    client: curl(':2379/health'),
  },
  {
    unit: 'docker-registry',
    program: '/usr/bin/docker-registry',
    named: '/etc/ssl/registry.pem',
    setUp: `${certificate('/etc/ssl/registry.pem')}; chown docker-registry /etc/ssl/registry.pem
      printf '%s\\n' 'version: 0.1' 'storage: { filesystem: { rootdirectory: /var/lib/docker-registry } }' 'http:' \\
        '  addr: ${VIRTUAL_IP}:5000' '  tls: { certificate: /etc/ssl/registry.pem, key: /etc/ssl/registry.pem }' \\
        > /etc/docker/registry/config.yml`,
    file: '/etc/docker/registry/config.yml',
    damage: GARBAGE,
    client: page(5000),
  },
];

export const SURVEYED_SERVICES: readonly SurveyedService[] = [
  ...[...COMMON_SERVICES, ...FURTHER_SERVICES].flatMap((service) => {
    const recipe = RECIPES[service.unit];
    return recipe ? { ...service, ...recipe, setUp: `${service.setUp ?? ''}\n${recipe.setUp ?? ''}` } : [];
  }),
  ...OWN_SERVICES,
];
