import { dirname } from 'node:path';
import { BIND_FILES, MYSQL_FILES, serverFilesOf } from './server-files.ts';

/*
 * The `validate-all` action of most agents of the resource-agents project looks only for the server's program and its
 * main file. That is no evidence that a start would work.
 */

type Parameters = Readonly<Record<string, string>>;

interface StockServer {
  /** Returns the command that tests the configuration with which the agent would start. It replaces `validate-all`. */
  readonly test?: (parameters: Parameters) => readonly string[];
  /** Returns the configuration files that no test covers, as patterns. */
  readonly configuration?: (parameters: Parameters) => readonly string[];
  /** Returns the programs and paths that `validate-all` overlooks. Only those count that the active node has. */
  readonly needed?: (parameters: Parameters) => readonly string[];
}

const PREFIX = 'ocf:heartbeat:';

/**
 * Runs a command whose changes to /run are discarded, if the host allows that. The test of nginx creates an empty PID
 * file there, and deleting that afterwards could hit the file of a server that is just starting.
 */
const PRIVATE_RUN = `overlay='cd /run && mount -t tmpfs tmpfs /run && mkdir /run/upper /run/work &&
  mount -t overlay overlay -o lowerdir=.,upperdir=/run/upper,workdir=/run/work /run && cd / && exec "$@"'
privately() {
  unshare --mount sh -c "$overlay" sh true 2> /dev/null && exec unshare --mount sh -c "$overlay" sh "$@"
  exec "$@"
}`;
/** Like the agents, these scripts fall back on the usual places, and split the options into words. */
const NGINX = `${PRIVATE_RUN}
for program in "$1" /usr/sbin/nginx /usr/local/sbin/nginx; do
  [ -f "$program" ] && [ -x "$program" ] && privately "$program" $2 -t -q \${3:+-c "$3"}
done
echo "the program \${1:-/usr/sbin/nginx} does not exist"; exit 1`;
const APACHE = `for file in $4; do [ ! -r "$file" ] || . "$file"; done
[ -z "$APACHE_RUN_DIR" ] || mkdir -p "$APACHE_RUN_DIR"
for program in "$1" /usr/sbin/httpd2 /usr/sbin/apache2 /usr/sbin/httpd; do
  [ -f "$program" ] && [ -x "$program" ] && exec "$program" -DSTATUS $2 -t \${3:+-f "$3"}
done
echo "the program \${1:-/usr/sbin/apache2} does not exist"; exit 1`;
/** The agent's own validation hides why `postfix check` has failed, which it does without the virtual IP. */
const POSTFIX = `[ -x "$1" ] || { echo "the program $1 does not exist"; exit 1; }
for path in $(postconf -c "$2" -xh queue_directory data_directory); do
  [ -d "$path" ] || { echo "the directory $path does not exist"; exit 1; }
done
exec postmap -c "$2" -q key static:value`;
/** The agent's own validation takes its default program, `rsync`, for a path, and so always fails. */
const RSYNCD = `command -v "\${1:-rsync}" > /dev/null || { echo "the program \${1:-/usr/bin/rsync} does not exist"; exit 1; }
[ -f "$2" ] || { echo "the file $2 does not exist"; exit 1; }
grep -v '^#' "$2" | grep -q 'pid file' || { echo "$2 lacks the setting 'pid file'"; exit 1; }`;

const script = (text: string, ...args: readonly string[]) => ['/bin/sh', '-c', text, 'sh', ...args];

const mysql: StockServer = {
  configuration: ({ config }) => (config ? [config, ...MYSQL_FILES] : MYSQL_FILES),
  needed: ({ log = '/var/log/mysql/error.log' }) => [log, '/usr/sbin/mariadbd', '/usr/sbin/mysqld'],
};

const SERVERS: Readonly<Record<string, StockServer>> = {
  nginx: {
    test: ({ httpd = '', options = '', configfile = '' }) => script(NGINX, httpd, options, configfile),
  },
  apache: {
    test: ({ httpd = '', options = '', configfile = '', envfiles = '/etc/apache2/envvars' }) =>
      script(APACHE, httpd, options, configfile, envfiles),
  },
  mysql,
  mariadb: mysql,
  redis: {
    configuration: ({ config }) => (config ? [config] : ['/etc/redis.conf', '/etc/redis/redis.conf']),
  },
  pgsql: {
    needed: ({ pgctl = '/usr/bin/pg_ctl' }) => [`${dirname(pgctl)}/postgres`],
    configuration: ({ config, pgdata = '/var/lib/pgsql/data' }) => {
      const directory = config ? dirname(config) : pgdata;
      return [`${directory}/*.conf`, `${directory}/conf.d`];
    },
  },
  postfix: {
    test: ({ binary, config_dir }) =>
      script(POSTFIX, binary || '/usr/sbin/postfix', config_dir || '/etc/postfix'),
    configuration: ({ config_dir }) => [`${config_dir || '/etc/postfix'}/*.cf`],
    needed: () => ['/usr/lib/postfix/sbin/master', '/usr/libexec/postfix/master'],
  },
  named: {
    configuration: ({ named_config, named_rootdir = '' }) =>
      [...(named_config ? [named_config] : []), ...BIND_FILES].map((each) => `${named_rootdir}${each}`),
  },
  rsyncd: {
    test: ({ binpath = '', conffile }) => script(RSYNCD, binpath, conffile || '/etc/rsyncd.conf'),
    configuration: ({ conffile }) => [conffile || '/etc/rsyncd.conf'],
  },
  anything: {
    configuration: ({ binfile, cmdline_options = '' }) =>
      binfile ? serverFilesOf([binfile, ...cmdline_options.split(/[\s"']+/)]) : [],
  },
};

/** The agents that have no configuration besides their parameters. */
const SELF_CONTAINED =
  /^(?:IPaddr2?|IPv6addr|iface-.*|symlink|Dummy|dummypy|Stateful|Delay|MailTo|ethmonitor)$/;

export function stockServerOf(agent: string): StockServer | undefined {
  const type = agent.slice(PREFIX.length);
  return agent.startsWith(PREFIX) && Object.hasOwn(SERVERS, type) ? SERVERS[type] : undefined;
}

export function isStockServer(agent: string): boolean {
  return stockServerOf(agent) !== undefined;
}

/** Whether an agent may need more of its host than any check looks at. */
export function isShallow(agent: string): boolean {
  return (
    agent.startsWith(PREFIX) && !isStockServer(agent) && !SELF_CONTAINED.test(agent.slice(PREFIX.length))
  );
}
